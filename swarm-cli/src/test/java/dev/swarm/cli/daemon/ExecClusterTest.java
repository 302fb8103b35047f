package dev.swarm.cli.daemon;

import static dev.swarm.cli.daemon.InProcessNodes.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.framework.CommandContext.ClientEnvironment;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.ExecFrame;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.UpgradedConnection;
import dev.swarm.cli.daemon.FakeExecEngine.FakeCommand;
import dev.swarm.cli.daemon.api.EngineApiServer;
import dev.swarm.cli.daemon.api.routes.backend.SwarmNodeApiAdapter;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.core.model.wire.ExecProtocol;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.RandomIds;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.ExecRequest;
import dev.swarm.node.client.ExecSession;
import dev.swarm.node.client.JoinTokens;
import dev.swarm.node.client.NotFoundException;
import dev.swarm.node.client.Specs;
import dev.swarm.worker.api.UnavailableException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code swarm exec} against the second manager of a cluster on loopback, with mutual TLS. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExecClusterTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final OutputStream DISCARD = OutputStream.nullOutputStream();

  private final BlockingQueue<FakeCommand> started = new LinkedBlockingQueue<>();
  private final List<AutoCloseable> open = new ArrayList<>();
  private SwarmNode second;
  private String host = "";
  private String tcpHost = "";

  private record Managers(SwarmNode first, SwarmNode second) {}

  private record Outcome(int code, ByteArrayOutputStream out, String err) {}

  @BeforeAll
  void startCluster(@TempDir Path directory) throws IOException {
    second = startNodes(directory, started, "worker", "closed").second();

    Path socket = directory.resolve("api.sock");
    host = "unix://" + socket;
    SwarmNodeApiAdapter api =
        new SwarmNodeApiAdapter(second, new CountDownLatch(0), Duration.ZERO, new SystemClock());
    var tcp =
        new EngineApiServer.TcpListenAddress(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), Optional.empty());
    EngineApiServer server =
        EngineApiServer.start(
            new EngineApiServer.ListenAddresses(List.of(socket), List.of(tcp)),
            HostInfoReader.identity("second"),
            api,
            api::leader,
            new RandomIds(new SecureRandom()),
            new SystemClock(),
            Optional.empty());
    open.add(server);
    tcpHost = "tcp://127.0.0.1:" + server.tcpPorts().getFirst();
  }

  /** Starts two managers and the workers, each with a task. The worker "closed" refuses exec. */
  private Managers startNodes(
      Path directory, BlockingQueue<FakeCommand> commands, String... workers) throws IOException {
    String address = InProcessNodes.freeAddress();
    SwarmNode first = start(directory, commands, "first", address, true);
    first.init(address);
    JoinTokens tokens = first.client().joinTokens();
    SwarmNode other = start(directory, commands, "second", InProcessNodes.freeAddress(), true);
    other.join(tokens.manager(), address);
    for (String name : workers) {
      start(directory, commands, name, InProcessNodes.freeAddress(), !name.equals("closed"))
          .join(tokens.worker(), address);
    }
    first.client().services().create(Specs.container("web", "nginx").global()).awaitRunning(LIMIT);
    return new Managers(first, other);
  }

  private SwarmNode start(
      Path directory,
      BlockingQueue<FakeCommand> commands,
      String name,
      String address,
      boolean exec)
      throws IOException {
    FakeExecEngine engine = new FakeExecEngine(commands);
    open.add(engine);
    SwarmNode node =
        SwarmNode.builder(directory.resolve(name))
            .hostname(name)
            .listen(address)
            .engine(engine)
            .exec(exec)
            .start();
    open.add(node);
    return node;
  }

  @BeforeEach
  void forgetCommands() {
    started.clear();
  }

  @AfterAll
  void stopCluster() throws Exception {
    closeAllButFirst(0);
  }

  private void closeAllButFirst(int count) throws Exception {
    while (open.size() > count) {
      open.removeLast().close();
    }
  }

  private Outcome swarm(byte[] input, String line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        CommandDispatcher.run(
            List.of(line.split(" ")),
            host,
            new ClientEnvironment(
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                new ByteArrayInputStream(input),
                Map.of(),
                InstantSource.system(),
                Sleeper.real(),
                false));
    return new Outcome(code, out, err.toString(UTF_8));
  }

  private void assertNotRun(String line, String error) {
    Outcome outcome = swarm(new byte[0], line);
    assertEquals(125, outcome.code(), outcome.err());
    assertTrue(outcome.err().contains(error), outcome.err());
  }

  private UpgradedConnection connect(String program) throws IOException {
    ObjectNode body = Json.object().put("Target", "web").put("Node", "worker");
    body.put("AttachStdin", true).put("Tty", true).putArray("Cmd").add(program);
    try (ApiClient api = new ApiClient(Endpoint.parse(host))) {
      return api.upgrade(RequestTarget.of("swarm", "exec"), body, ExecFrame.PROTOCOL);
    }
  }

  private static String nextFrame(UpgradedConnection connection) throws IOException {
    ExecFrame frame = ExecFrame.read(connection.input()).orElseThrow();
    return frame.payload().length == 0
        ? nextFrame(connection)
        : frame.type() + " " + new String(frame.payload(), UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"first", "second", "worker"})
  void inputLargerThanTheWindowComesBackIntactFromAnyNode(String node) {
    byte[] input = new byte[1 << 20];
    new Random(1).nextBytes(input);

    Outcome outcome = swarm(input, "exec -i --node " + node + " web cat");

    assertEquals(0, outcome.code(), outcome.err());
    assertArrayEquals(input, outcome.out().toByteArray());
  }

  @Test
  void outputLargerThanAFrameArrivesIntact() {
    Outcome outcome = swarm(new byte[0], "exec --node second web long");

    assertEquals(0, outcome.code(), outcome.err());
    assertEquals(FakeExecEngine.LONG_OUTPUT, outcome.out().toString(UTF_8));
  }

  @Test
  void standardErrorAndTheExitCodeAreTheCommandsOwn() {
    Outcome outcome = swarm(new byte[0], "exec --node self web -- fail --help");

    assertEquals(
        List.of(3, "out", "err"),
        List.of(outcome.code(), outcome.out().toString(UTF_8), outcome.err()));
  }

  @Test
  void tcpClientIsIdentifiedAndGetsTheExitCodeDespiteUnreadInput() throws InterruptedException {
    Outcome outcome = swarm(new byte[4 << 20], "-H " + tcpHost + " exec -i --node worker web fail");

    assertEquals(List.of(3, "err"), List.of(outcome.code(), outcome.err()));
    assertEquals("unauthenticated client at 127.0.0.1", started.take().user);
  }

  @Test
  void refusalsExitWith125AndGiveTheReason() {
    assertNotRun("exec --node closed web cat", "on node closed: exec is disabled on the node");
    assertNotRun("exec --node worker web other", "the task's runtime does not support exec");
    assertNotRun("exec nope cat", "service or task nope not found");
    assertNotRun("exec web -i cat", "flags such as -i must come before the service or task");
    assertThrows(
        NotFoundException.class, () -> second.client().exec(ExecRequest.of("no-such-task", "cat")));
    assertTrue(started.isEmpty());
  }

  @Test
  void stalledClientStopsTheCommandsOutputButNotTheNodesOtherCalls() throws Exception {
    FakeCommand yes;
    try (ExecSession _ = second.client().exec(ExecRequest.of("web", "yes").onNode("worker"))) {
      yes = started.take();
      await("the window is full", () -> yes.reads.get() > ExecProtocol.WINDOW);

      assertEquals(0, swarm(new byte[1 << 20], "exec -i --node worker web cat").code());

      assertEquals(ExecProtocol.WINDOW + 1, yes.reads.get());
      assertFalse(yes.closed.isDone());
    }
    yes.closed.get();
  }

  @Test
  void disconnectStopsACommandThatDoesNotReadItsInput() throws Exception {
    try (UpgradedConnection connection = connect("sleep")) {
      for (int i = 0; i <= ExecProtocol.WINDOW; i++) {
        connection.write(new ExecFrame(ExecFrame.Type.STDIN, new byte[1]).encoded());
      }
    }

    started.take().closed.get();
  }

  @Test
  void resizeReachesTheCommandAndAnOversizedFrameEndsTheSession() throws Exception {
    try (UpgradedConnection connection = connect("cat")) {
      connection.write(ExecFrame.ofIntegers(ExecFrame.Type.RESIZE, 50, 132).encoded());
      assertEquals("STDOUT 50x132", nextFrame(connection));

      connection.write(ByteBuffer.allocate(8).putInt(4, Integer.MAX_VALUE));

      assertTrue(nextFrame(connection).matches("ERROR .* longer than 32 KiB"));
      started.take().closed.get();
    }
  }

  @Test
  void losingTheLeaderEndsTheSessionAndStopsTheCommand(@TempDir Path directory) throws Exception {
    // This test destroys its cluster, so it cannot use the shared one.
    int shared = open.size();
    try {
      BlockingQueue<FakeCommand> own = new LinkedBlockingQueue<>();
      Managers managers = startNodes(directory, own, "worker");
      boolean firstLeads = managers.first().manager().orElseThrow().leads();
      SwarmNode follower = firstLeads ? managers.second() : managers.first();
      try (ExecSession cat =
          follower.client().exec(ExecRequest.of("web", "cat").onNode("worker"))) {
        (firstLeads ? managers.first() : managers.second()).close();

        var failure =
            assertThrows(UnavailableException.class, () -> cat.transferTo(DISCARD, DISCARD));

        assertTrue(String.valueOf(failure.getMessage()).contains("interrupted"), failure::toString);
        own.take().closed.get();
      }
    } finally {
      closeAllButFirst(shared);
    }
  }
}
