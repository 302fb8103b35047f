package dev.swarm.cli.daemon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.daemon.api.http.DaemonVersionAndHostInfo;
import dev.swarm.cli.daemon.api.http.HostFacts;
import dev.swarm.cli.daemon.api.proxy.UnixSocketEngineClient;
import dev.swarm.cli.daemon.tasksocket.DockerSocketMountRedirector;
import dev.swarm.cli.daemon.tasksocket.TaskApiSocketFile;
import dev.swarm.cli.daemon.tasksocket.UnrestrictedSockets;
import dev.swarm.core.api.Clock;
import dev.swarm.core.auth.permission.SocketGrant;
import dev.swarm.core.model.NodeId;
import dev.swarm.host.SystemClock;
import dev.swarm.node.SwarmNode;
import dev.swarm.testing.FreePorts;
import dev.swarm.worker.engine.SimpleEngine;
import docker.swarmkit.v1.ServiceSpec;
import io.grpc.Channel;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the read-only socket with a real manager and a fake container engine. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReadOnlySocketServerTest {
  private final List<AutoCloseable> open = new ArrayList<>();
  private final FakeNode status = new FakeNode();
  private volatile Channel managers;
  private SwarmNode node;
  private FakeEngine engine;
  private RawHttpClient socket;

  private <T extends AutoCloseable> T opened(T resource) {
    open.add(resource);
    return resource;
  }

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    engine = opened(new FakeEngine(directory.resolve("engine.sock")));
    engine.reply("/networks", "[]");
    var tasks =
        new DockerSocketMountRedirector(
            opened(SimpleEngine.of("container", _ -> new CountDownLatch(1).await())),
            new TaskApiSocketFile(directory.resolve("api/docker.sock"), engine.socket()),
            new UnrestrictedSockets(List.of(), Runnable::run));
    String address = FreePorts.address();
    node =
        opened(SwarmNode.builder(directory.resolve("node")).listen(address).engine(tasks).start());
    node.init(address);
    socket =
        new RawHttpClient(
            Files.createDirectory(directory.resolve("api-ro")).resolve("docker.sock"));
    status.status = FakeNode.WORKER;
    Clock clock = new SystemClock();
    opened(
        ReadOnlySocketServer.start(
            socket.socket(),
            new DaemonVersionAndHostInfo(
                "0.1.0", 24, 47, "amd64", () -> new HostFacts("host", 2, 1 << 30)),
            status,
            () -> Optional.of(managers),
            new UnixSocketEngineClient(engine.socket(), clock),
            clock));
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  @BeforeEach
  void runALabelledTask() {
    managers = node.nodeChannel().orElseThrow();
    if (node.client().services().list().isEmpty()) {
      ServiceSpec.Builder spec = ServiceSpec.newBuilder();
      spec.getAnnotationsBuilder().setName("proxy").putLabels("dev.swarm.socket", "read-only");
      spec.getReplicatedBuilder().setReplicas(1);
      spec.getTaskBuilder().getContainerBuilder().setImage("proxy").addEnv("KEY=hunter2");
      node.client().services().create(spec.build());
      NodeId id = new NodeId(node.status().nodeId());
      node.manager()
          .orElseThrow()
          .when(state -> SocketGrant.isHeldBy(id, state))
          .toCompletableFuture()
          .join();
    }
    engine.heads.clear();
  }

  private String get(String path) throws IOException {
    RawHttpClient.Reply reply = socket.get("/v1.41" + path);
    assertEquals(200, reply.status(), () -> path + ": " + reply.text());
    assertFalse(reply.text().matches("(?s).*(hunter2|SWMTKN).*"), reply.text());
    return reply.text();
  }

  @Test
  void discoveryCallsAreServedWithoutSecrets() throws IOException {
    engine.reply("/events", "");
    for (String path :
        List.of(
            "/_ping",
            "/version",
            "/info",
            "/nodes",
            "/nodes/" + node.status().nodeId(),
            "/services?status=1",
            "/networks/ingress?verbose=true",
            "/events?until=1")) {
      get(path);
    }
    assertTrue(get("/services/proxy").contains("KEY=(hidden)"));
    assertTrue(get("/tasks").contains("KEY=(hidden)"));
    assertTrue(get("/networks").contains("ingress"));
  }

  @Test
  void containersKeepOnlyTheListedFields() throws IOException {
    engine.reply(
        "/containers/json",
        "[{'Id':'c','State':'running','Command':'hunter2'}]".replace('\'', '"'));
    engine.reply(
        "/containers/c/json",
        """
        {"Id":"c","Args":["hunter2"],"Config":{"Env":["KEY=hunter2"],"Labels":{"a":"b"}},
         "State":{"Running":true,"Health":{"Status":"healthy","Log":[{"Output":"hunter2"}]}},
         "NetworkSettings":{"Networks":{"n":{"IPAddress":"10.0.0.2","DriverOpts":{"k":"hunter2"}}}}}
        """);

    assertEquals(
        "[{'Id':'c','State':'running'}]", get("/containers/json").strip().replace('"', '\''));
    assertEquals(
        "{'Id':'c','Config':{'Labels':{'a':'b'}},'State':{'Running':true,'Health':{'Status':'healthy'}},'NetworkSettings':{'Networks':{'n':{'IPAddress':'10.0.0.2'}}}}",
        get("/containers/c/json").strip().replace('"', '\''));
  }

  @Test
  void engineEventsThatQuoteCommandsAreOmitted() throws IOException {
    engine.reply(
        "/events",
        """
        {"Type":"container","Action":"exec_start: echo hunter2"}
        {"Type":"container","Action":"health_status: hunter2"}
        {"Type":"volume","Action":"create","Actor":{"ID":"hunter2"}}
        {"Type":"container","Action":"die"}
        """);

    assertTrue(get("/events?until=1").contains("die"));
  }

  @Test
  void noOtherRequestReachesTheEngine() throws IOException {
    for (String request :
        List.of(
            "POST /services/create",
            "DELETE /services/proxy",
            "GET /services/proxy/logs",
            "GET /swarm",
            "GET /configs",
            "POST /containers/create",
            "GET /containers/c/archive?path=/",
            "GET /containers/c/export",
            "GET /containers/c/attach/ws",
            "POST /session",
            "GET /images/json")) {
      String[] parts = request.split(" ", 2);
      assertEquals(403, socket.send(parts[0], parts[1], "", new byte[0]).status(), request);
    }
    for (String name : List.of("c%2Fexport%3F", "..", "c%3F")) {
      assertTrue(socket.get("/containers/" + name + "/json").status() >= 400, name);
    }
    for (String request :
        List.of(
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
            "POST /grpc HTTP/1.1\r\n"
                + "Host: d\r\n"
                + "Connection: Upgrade, close\r\n"
                + "Upgrade: h2c\r\n\r\n")) {
      assertTrue(socket.exchange(request.getBytes(UTF_8)).status() >= 400, request);
    }

    assertEquals(
        List.of(),
        engine.heads.stream()
            .filter(head -> !head.matches("(?s)GET /(_ping|version) .*"))
            .toList());
  }

  @Test
  void eventStreamEndsWithTheNodesLastLabelledTask() throws IOException {
    try (SocketChannel events = socket.open()) {
      ApiServerFixture.write(
          events,
          "GET /events?filters=%7B%22scope%22:%5B%22swarm%22%5D%7D HTTP/1.1\r\n"
              + "Host: d\r\n"
              + "Connection: close\r\n\r\n");
      assertTrue(FakeEngine.head(events).startsWith("HTTP/1.1 200"));
      node.client().configs().create("news", new byte[1]);
      StringBuilder seen = new StringBuilder();
      while (seen.indexOf("news") < 0) {
        String next = FakeEngine.read(events, 1);
        assertFalse(next.isEmpty(), seen::toString);
        seen.append(next);
      }

      node.client().services().remove("proxy");
      FakeEngine.readAll(events);
    }
    assertEquals(403, socket.get("/services").status());
    assertEquals(403, socket.get("/events").status());
  }

  @Test
  void dockersManagersGiveAClearError() throws IOException {
    try (FakeLeader docker = new FakeLeader("docker-" + socket.socket())) {
      managers = docker.channel();
      for (String path : List.of("/services", "/events")) {
        String message = socket.get(path).message();
        assertTrue(message.endsWith("run Docker Engine's swarm mode"), message);
      }
    }
  }
}
