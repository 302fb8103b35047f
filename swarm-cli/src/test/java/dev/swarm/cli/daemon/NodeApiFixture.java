package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.cli.daemon.api.EngineApiServer;
import dev.swarm.cli.daemon.api.EngineApiServer.ListenAddresses;
import dev.swarm.cli.daemon.api.routes.backend.SwarmNodeApiAdapter;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.RandomIds;
import dev.swarm.worker.api.LocalNodeStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** A test fixture that serves a node's Engine API on a Unix socket and sends requests to it. */
final class NodeApiFixture implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  static final List<String> MANAGER_REQUESTS =
      List.of(
          "GET /swarm",
          "GET /swarm/unlockkey",
          "GET /nodes",
          "GET /nodes/self",
          "GET /services",
          "GET /tasks",
          "GET /secrets",
          "GET /configs",
          "DELETE /nodes/self",
          "POST /nodes/self/update?version=1 {\"Role\":\"manager\",\"Availability\":\"active\"}",
          "POST /swarm/update?version=1 {\"Name\":\"default\"}",
          "POST /swarm/update?version=1&rotateWorkerToken=true {\"Name\":\"default\"}",
          "POST /swarm/update?version=1&rotateManagerToken=true {\"Name\":\"default\"}",
          "POST /swarm/update?version=1&rotateManagerUnlockKey=true {\"Name\":\"default\"}",
          "POST /swarm/update?version=1 {\"EncryptionConfig\":{\"AutoLockManagers\":true}}",
          "POST /swarm/update?version=1 {\"CAConfig\":{\"ForceRotate\":1}}",
          "POST /secrets/create {\"Name\":\"s\",\"Data\":\"eA==\"}",
          "POST /services/create"
              + " {\"Name\":\"x\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"i\"}}}");

  static final String INIT = "POST /swarm/init {\"ListenAddr\":\"0.0.0.0:2377\"}";
  static final String FORCE =
      "POST /swarm/init {\"ListenAddr\":\"0.0.0.0:2377\",\"ForceNewCluster\":true}";
  static final String JOIN =
      "POST /swarm/join"
          + " {\"ListenAddr\":\"0.0.0.0:2377\",\"RemoteAddrs\":[\"127.0.0.1:1\"],\"JoinToken\":\"SWMTKN-1-"
          + "0".repeat(50)
          + "-"
          + "0".repeat(25)
          + "\"}";
  static final String LEAVE = "POST /swarm/leave";
  static final String UNLOCK =
      "POST /swarm/unlock {\"UnlockKey\":\"SWMKEY-1-" + "A".repeat(43) + "\"}";

  final TestNode one;
  private final EngineApiServer server;
  private final Path socket;

  NodeApiFixture(TestNode testNode) throws IOException {
    this(
        testNode,
        new SwarmNodeApiAdapter(
            testNode.node(), new CountDownLatch(0), Duration.ZERO, new SystemClock()));
  }

  NodeApiFixture(TestNode testNode, SwarmNodeApiAdapter node) throws IOException {
    this.one = testNode;
    socket = testNode.dataDir.resolveSibling(testNode.name + ".sock");
    server =
        EngineApiServer.start(
            new ListenAddresses(List.of(socket), List.of()),
            HostInfoReader.identity("here"),
            node,
            node::leader,
            new RandomIds(new SecureRandom()),
            new SystemClock(),
            Optional.empty());
  }

  /** Returns the value for the client's {@code --host}. */
  String host() {
    return "unix://" + socket;
  }

  /** Sends a request, and returns its error status and message, or an empty string on success. */
  String errorOf(String command) throws IOException {
    String[] words = command.split(" ", 3);
    String[] path = words[1].substring(1).split("\\?", 2);
    RequestTarget requestTarget = RequestTarget.of(path[0].split("/"));
    if (path.length > 1) {
      for (String pair : path[1].split("&")) {
        requestTarget = requestTarget.with(pair.split("=")[0], pair.split("=")[1]);
      }
    }
    try (ApiClient client = new ApiClient(Endpoint.parse("unix://" + socket))) {
      JsonNode body = words.length > 2 ? JSON.readTree(words[2]) : null;
      switch (words[0]) {
        case "GET" -> client.get(requestTarget);
        case "DELETE" -> client.delete(requestTarget);
        default -> client.post(requestTarget, body);
      }
      return "";
    } catch (DaemonErrorException e) {
      return e.status() + " " + e.getMessage();
    }
  }

  static String forced(String fields) {
    return FORCE.substring(0, FORCE.length() - 1) + "," + fields + "}";
  }

  /**
   * Updates the cluster at its current version, and retries after version conflicts.
   *
   * @param query the rotation parameters; may be empty
   */
  String updateCluster(String query, String spec) throws IOException {
    while (true) {
      long version = one.cluster().getMeta().getVersion().getIndex();
      String output = errorOf("POST /swarm/update?version=" + version + query + " " + spec);
      if (!output.contains("out of sequence")) {
        return output;
      }
    }
  }

  void assertRejects(Map<String, String> table) throws IOException {
    LocalNodeStatus before = one.node().status();
    List<String> files = files();
    List<String> wrong = new ArrayList<>();
    for (Map.Entry<String, String> row : table.entrySet()) {
      compare(row, errorOf(row.getKey()), wrong);
      assertEquals(before, one.node().status(), row.getKey());
    }
    assertEquals(List.of(), wrong);
    assertEquals(files, files());
  }

  /**
   * Like {@link #assertRejects}, but concurrent, because each request waits seconds for a leader.
   */
  void assertRejectsConcurrently(Map<String, String> table) throws Exception {
    LocalNodeStatus before = one.node().status();
    List<Callable<String>> commands =
        table.keySet().stream().<Callable<String>>map(command -> () -> errorOf(command)).toList();
    List<String> wrong = new ArrayList<>();
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      Iterator<Future<String>> output = clients.invokeAll(commands).iterator();
      for (Map.Entry<String, String> row : table.entrySet()) {
        compare(row, output.next().get(), wrong);
      }
    }
    assertEquals(List.of(), wrong);
    assertEquals(before, one.node().status());
  }

  private static void compare(Map.Entry<String, String> row, String output, List<String> wrong) {
    if (!output.startsWith(row.getValue())) {
      wrong.add(row.getKey() + "\n  wanted: " + row.getValue() + "\n  said:   " + output);
    }
  }

  /** Returns the names of the node's state files, with content hashes for the membership files. */
  List<String> files() throws IOException {
    Path swarm = one.dataDir.resolve("swarm");
    if (!Files.exists(swarm)) {
      return List.of();
    }
    try (var paths = Files.walk(swarm)) {
      List<String> found = new ArrayList<>();
      for (Path path : paths.sorted().filter(Files::isRegularFile).toList()) {
        String name = swarm.relativize(path).toString();
        boolean lasting = name.startsWith("certificates/") || name.equals("join.json");
        if (!name.startsWith("manager/") && !name.endsWith("~")) {
          found.add(lasting ? name + " " + Files.readString(path).hashCode() : name);
        }
      }
      return found;
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
