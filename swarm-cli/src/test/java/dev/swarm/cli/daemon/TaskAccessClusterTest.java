package dev.swarm.cli.daemon;

import static dev.swarm.cli.daemon.InProcessNodes.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.framework.CommandContext.ClientEnvironment;
import dev.swarm.cli.daemon.api.AuditRecorder;
import dev.swarm.cli.daemon.api.EngineApiServer;
import dev.swarm.cli.daemon.api.routes.backend.SwarmNodeApiAdapter;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.RandomIds;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.NotFoundException;
import dev.swarm.node.client.PortForward;
import dev.swarm.node.client.Specs;
import dev.swarm.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Forwards ports and starts debug containers, in a cluster on loopback with a fake engine. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TaskAccessClusterTest {
  private static final byte[] DATA = new byte[3 << 20];

  private final FakePortEngine engine = new FakePortEngine();
  private final List<AutoCloseable> open = new ArrayList<>(List.of(engine));
  private final List<String> audit = new CopyOnWriteArrayList<>();
  private SwarmNode manager;
  private Path directory;

  @BeforeAll
  void startCluster(@TempDir Path temporary) throws IOException {
    new Random(1).nextBytes(DATA);
    directory = temporary;
    open.add(new AuditRecorder(audit));
    String address = FreePorts.address();
    manager = start("manager", address, false);
    manager.init(address);
    start("worker", FreePorts.address(), true)
        .join(manager.client().joinTokens().worker(), address);
    var api =
        new SwarmNodeApiAdapter(manager, new CountDownLatch(0), Duration.ZERO, new SystemClock());
    open.add(
        EngineApiServer.start(
            new EngineApiServer.ListenAddresses(List.of(directory.resolve("api.sock")), List.of()),
            HostInfoReader.identity("manager"),
            api,
            api::leader,
            new RandomIds(new SecureRandom()),
            new SystemClock(),
            Optional.empty()));
    succeeds("user enable --port " + FreePorts.port());
    succeeds("user create ci --role deployer --stack shop -o " + directory.resolve("ci.pem"));
    create("shop_db", "shop", "worker");
    create("bank_db", "bank", "worker");
    create("closed", "bank", "manager");
  }

  private SwarmNode start(String name, String address, boolean exec) throws IOException {
    FakePortEngine own = exec ? engine : new FakePortEngine();
    open.add(own);
    SwarmNode node =
        SwarmNode.builder(directory.resolve(name))
            .hostname(name)
            .listen(address)
            .engine(own)
            .exec(exec)
            .start();
    open.add(node);
    return node;
  }

  private void create(String name, String stack, String node) {
    manager
        .client()
        .services()
        .create(
            Specs.container(name, "postgres")
                .label("com.docker.stack.namespace", stack)
                .constraint("node.hostname==" + node))
        .awaitRunning(Duration.ofMinutes(1));
  }

  @AfterAll
  void stopCluster() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  /** A command that runs on its own thread, until it is closed. */
  private final class Client implements AutoCloseable {
    final ByteArrayOutputStream out = new ByteArrayOutputStream();
    final ByteArrayOutputStream err = new ByteArrayOutputStream();
    final FutureTask<Integer> code;

    Client(String line) {
      var environment =
          new ClientEnvironment(
              new PrintStream(out, true, UTF_8),
              new PrintStream(err, true, UTF_8),
              new ByteArrayInputStream("input".getBytes(UTF_8)),
              Map.of("HOME", directory.toString()),
              InstantSource.system(),
              Sleeper.real(),
              false);
      String host = "unix://" + directory.resolve("api.sock");
      code =
          new FutureTask<>(
              () -> CommandDispatcher.run(List.of(line.split(" ")), host, environment));
      Thread.ofPlatform().daemon().start(code);
    }

    int port() {
      await("the client listens", () -> code.isDone() || out.toString(UTF_8).endsWith("\n"));
      String line = out.toString(UTF_8);
      assertTrue(line.startsWith("Forwarding 127.0.0.1:"), this::errors);
      return Integer.parseInt(line.split("[: ]", -1)[2]);
    }

    String errors() {
      return err.toString(UTF_8);
    }

    int awaitExit() {
      await("the client exits", code::isDone);
      return code.resultNow();
    }

    @Override
    public void close() {
      code.cancel(true);
    }
  }

  private Client succeeds(String line) {
    Client client = new Client(line);
    assertEquals(0, client.awaitExit(), client::errors);
    return client;
  }

  private void fails(String line, String error) {
    try (Client client = new Client(line)) {
      assertTrue(client.awaitExit() != 0, line);
      assertTrue(client.errors().contains(error), client::errors);
    }
  }

  private String deployer() {
    return "--credential " + directory.resolve("ci.pem") + " ";
  }

  private static Socket connect(int port) throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), port);
  }

  private static void sendInBackground(Socket socket) {
    Thread.ofPlatform()
        .daemon()
        .start(
            new FutureTask<>(() -> {
              socket.getOutputStream().write(DATA);
              socket.shutdownOutput();
              return true;
            }));
  }

  /** The first connection is not read until the second has ended. */
  private static void assertEchoesTwice(int port) throws IOException {
    try (Socket stalled = connect(port);
        Socket second = connect(port)) {
      sendInBackground(stalled);
      sendInBackground(second);

      assertArrayEquals(DATA, second.getInputStream().readAllBytes());
      assertArrayEquals(DATA, stalled.getInputStream().readAllBytes());
    }
  }

  private void assertSendsAfterTheOutputHasEnded(int port) throws Exception {
    try (Socket socket = connect(port)) {
      assertEquals(-1, socket.getInputStream().read());
      socket.getOutputStream().write(DATA);
    }
    assertArrayEquals(DATA, engine.sunk.take().toByteArray());
  }

  @Test
  void deployersConnectionsAreIndependentAndAudited() throws IOException {
    try (Client client = new Client(deployer() + "port-forward shop_db :" + FakePortEngine.ECHO)) {
      assertEchoesTwice(client.port());
    }

    String closed = ".*\"caller\":\"ci\".*\"shop_db\\.1.*\"result\":\"closed\".* port=7\".*";
    await(
        "both connections are audited",
        () -> audit.stream().filter(line -> line.matches(closed)).count() == 2);
  }

  @Test
  void clientSendsAfterTheServerHasEndedItsOutput() throws Exception {
    try (Client client = new Client("port-forward shop_db 0:" + FakePortEngine.SINK)) {
      assertSendsAfterTheOutputHasEnded(client.port());
    }
  }

  @Test
  void javaClientForwardsLikeTheCommand() throws Exception {
    try (PortForward echo = manager.client().portForward("shop_db", 0, FakePortEngine.ECHO);
        PortForward sink = manager.client().portForward("shop_db", 0, FakePortEngine.SINK)) {
      assertEchoesTwice(echo.localAddress().getPort());
      assertSendsAfterTheOutputHasEnded(sink.localAddress().getPort());
    }
    assertThrows(NotFoundException.class, () -> manager.client().portForward("nope", 0, 1));
  }

  @Test
  void refusedConnectionIsResetAndReportedAndTheCommandContinues() throws IOException {
    try (Client client = new Client("port-forward shop_db :1")) {
      for (int i = 0; i < 2; i++) {
        try (Socket socket = connect(client.port())) {
          assertThrows(SocketException.class, socket.getInputStream()::read);
        }
      }

      String error = "(?s).*cannot forward port 1 to task shop_db.1.* worker: connection refused.*";
      assertTrue(client.errors().matches(error), client::errors);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"port-forward %s :7", "exec --image busybox %s"})
  void commandFailsImmediatelyWhenExecWouldFail(String line) {
    fails(line.formatted("nope"), "service or task nope not found");
    fails(line.formatted("closed"), "--no-exec");
    fails(deployer() + line.formatted("bank_db"), "bank_db");
  }

  @Test
  void deployerCannotReachItsOwnServiceThatHasAPrivilege() {
    succeeds(
        "service create -d --name shop_admin --label com.docker.stack.namespace=shop --constraint"
            + " node.hostname==worker --cap-add NET_ADMIN nginx");
    await("the task runs", () -> new Client("exec -i shop_admin cat").awaitExit() == 0);

    fails(deployer() + "port-forward shop_admin :7", "NET_ADMIN");
    fails(deployer() + "exec --image busybox shop_admin", "NET_ADMIN");
  }

  @Test
  void debugContainerGetsTheInputOnceItsImageIsPulled() {
    Client client = succeeds(deployer() + "exec --image busybox shop_db");

    assertEquals("input", client.out.toString(UTF_8));
    assertEquals("Waiting for the task's node to pull busybox\n", client.errors());
    assertTrue(
        audit.stream().anyMatch(line -> line.contains("program=(default) image=busybox")),
        audit::toString);
  }

  @Test
  void forwardedConnectionsHaveALimitThatLeavesRoomForCommands() throws IOException {
    List<Socket> pool = new ArrayList<>();
    try (PortForward echo = manager.client().portForward("bank_db", 0, FakePortEngine.ECHO)) {
      assertThrows(
          SocketException.class,
          () -> {
            while (pool.size() <= 48) {
              pool.add(connect(echo.localAddress().getPort()));
              pool.getLast().getOutputStream().write(1);
              assertEquals(1, pool.getLast().getInputStream().read());
            }
          });

      succeeds("exec -i bank_db cat");
    } finally {
      for (Socket socket : pool) {
        socket.close();
      }
    }
    await(
        "the sessions have ended",
        () -> count("requested") == count("closed|checked|failed|was interrupted"));
  }

  private long count(String results) {
    String line = ".*\"bank_db.*\"result\":\"(" + results + ").* port=7.*";
    return audit.stream().filter(one -> one.matches(line)).count();
  }

  @Test
  void invalidCommandLinesAreRejected() {
    for (String ports : List.of("0", "65536", "65536:1", "1:", "http", "0.0.0.0:1:1")) {
      fails("port-forward shop_db " + ports, "write [LOCAL:]PORT");
    }
    fails("exec shop_db", "specify a command");
    fails("exec -d --image busybox shop_db sleep 1", "cannot be detached");
    fails("exec --image Busybox shop_db", "not a valid image reference");
    fails("exec --image pushed.swarm/bank shop_db", "cannot use a pushed image");
  }
}
