package dev.swarm.cli.node.daemon;

import static dev.swarm.cli.node.daemon.InProcessNodes.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.framework.CommandContext.ClientEnvironment;
import dev.swarm.cli.context.ClientContext;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.cli.http.Endpoint;
import dev.swarm.cli.http.ExecFrame;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.node.dashboard.DashboardServer;
import dev.swarm.cli.node.dashboard.OneTimeLinkAuth;
import dev.swarm.cli.node.engineapi.EngineApiServer;
import dev.swarm.cli.node.engineapi.routes.SwarmNodeApiAdapter;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.core.port.IdSource;
import dev.swarm.host.SystemClock;
import dev.swarm.host.tls.UserCredential;
import dev.swarm.manager.RandomIds;
import dev.swarm.node.SwarmNode;
import dev.swarm.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Manages users with the client, and uses their credentials, against a real manager. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UserAccessTest {
  private final FakeExecEngine engine = new FakeExecEngine();
  private final List<AutoCloseable> open = new ArrayList<>(List.of(engine));
  private final IdSource ids = new RandomIds(new SecureRandom());
  private final HttpClient browser = HttpClient.newHttpClient();
  private final int port = FreePorts.port();
  private Path directory;
  private Path socket;
  private String origin;

  private record Outcome(int code, String out, String err) {}

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    socket = directory.resolve("api.sock");
    String address = FreePorts.address();
    SwarmNode node =
        SwarmNode.builder(directory.resolve("node"))
            .listen(address)
            .engine(engine)
            .exec(true)
            .start();
    open.add(node);
    node.init(address);
    serve(node, socket);
    DashboardServer dashboard =
        DashboardServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            Optional.empty(),
            new OneTimeLinkAuth(ids),
            new Endpoint.Unix(socket),
            ids,
            new SystemClock());
    open.add(dashboard);
    open.add(browser::shutdownNow);
    origin = "http://127.0.0.1:" + dashboard.port();
  }

  private void serve(SwarmNode node, Path path) throws IOException {
    var api =
        new SwarmNodeApiAdapter(node, new CountDownLatch(0), Duration.ZERO, new SystemClock());
    open.add(
        EngineApiServer.start(
            new EngineApiServer.ListenAddresses(List.of(path), List.of()),
            HostInfoReader.identity("here"),
            api,
            api::leader,
            ids,
            new SystemClock(),
            Optional.empty()));
  }

  @BeforeEach
  void enable() {
    assertEquals("", succeeds("user enable --port " + port).err());
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private Outcome swarm(String line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        CommandDispatcher.run(
            List.of(line.split(" ")),
            "unix://" + socket,
            new ClientEnvironment(
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                InputStream.nullInputStream(),
                Map.of("HOME", directory.toString()),
                InstantSource.system(),
                Sleeper.real(),
                false));
    return new Outcome(code, out.toString(UTF_8), err.toString(UTF_8));
  }

  private Outcome succeeds(String line) {
    Outcome outcome = swarm(line);
    assertEquals(0, outcome.code(), line + ": " + outcome);
    return outcome;
  }

  private void fails(String line, String error) {
    Outcome outcome = swarm(line);
    assertTrue(outcome.code() != 0 && outcome.err().contains(error), line + ": " + outcome);
  }

  private Path file(String user) {
    return directory.resolve(user + ".pem");
  }

  /** Returns the flags that connect as the new user. */
  private String create(String user, String flags) {
    succeeds("user create %s %s -o %s".formatted(user, flags, file(user)));
    return "--credential " + file(user) + " ";
  }

  private String deploy(String stack) throws IOException {
    Path compose =
        Files.writeString(
            directory.resolve(stack + ".yml"),
            """
            services:
              web:
                image: nginx
                environment: {PASSWORD: hunter2}
            """);
    return "stack deploy --detach -c " + compose + " " + stack;
  }

  /** Runs a service without networks, which the fake engine lacks. */
  private void runJob(String user, String stack) {
    succeeds(
        user
            + "service create -d --name %1$s_job --label com.docker.stack.namespace=%1$s nginx"
                .formatted(stack));
    await("exec works", () -> swarm(user + "exec " + stack + "_job fail").code() == 3);
  }

  private static boolean isOpen(int port) {
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void createWritesAPrivateFileAndOtherwiseChangesNothing() throws IOException {
    create("ann", "--role deployer --stack a* --expires 30d");
    String credential = Files.readString(file("ann"));
    assertEquals(
        "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file("ann"))));

    fails("user create other --role viewer -o " + file("ann"), "already exists");
    fails("user create other --role viewer -o " + file("missing/other"), "cannot create");
    fails("user create other -o " + file("other"), "--role is required");
    fails("user create other --role viewer --expires 0 -o " + file("other"), "a lifetime");
    fails("user create ann --role viewer -o " + file("other"), "ann");
    assertEquals(credential, Files.readString(file("ann")));
    assertFalse(Files.exists(file("other")));

    succeeds("user update ann --stack-add b --network-add proxy");
    String users = succeeds("user ls").out();
    assertTrue(users.matches("(?s).*ann +deployer +a\\*,b +proxy +in 4 weeks.*"), users);
    assertFalse(users.contains("other"), users);
  }

  @Test
  void deployerOperatesItsStackAndAViewerOnlyReads() throws IOException {
    String deployer = create("ci", "--role deployer --stack shop");
    String viewer = create("guest", "--role viewer");

    succeeds(deployer + deploy("shop"));
    succeeds(deployer + deploy("shop").replace("deploy --detach", "plan"));
    succeeds(deployer + "service scale --detach shop_web=2");
    runJob(deployer, "shop");
    assertEquals("ci\n", succeeds(viewer + "stack history --format {{.User}} shop").out());
    for (String read :
        List.of(
            "info",
            "version",
            "node ls",
            "service ls",
            "stack ps shop",
            "network ls",
            "service inspect shop_web")) {
      assertFalse(succeeds(viewer + read).out().contains("hunter2"), read);
    }
    assertEquals("", swarm(viewer + "health").err());
    assertFalse(swarm(viewer + "join-token worker").out().contains("SWMTKN"));
    fails(viewer + "service logs shop_web", "requires the deployer role");
    fails(deployer + deploy("bank"), "bank");
    succeeds(deploy("bank"));
    fails(deployer + "service logs bank_web", "Error response from daemon: user ci");
    fails(deployer + "user ls", "requires the admin role");
    succeeds(deployer + "stack rm shop");
  }

  @Test
  void removingAUserEndsItsStreams() throws Exception {
    runJob("", "live");
    create("leaver", "--role deployer --stack live");
    engine.started.clear();
    ObjectNode exec = Json.object().put("Target", "live_job").put("AttachStdin", true);
    exec.putArray("Cmd").add("cat");
    Endpoint endpoint = ClientContext.ofCredential(file("leaver")).endpoint();
    try (ApiClient api = new ApiClient(endpoint);
        InputStream events = api.stream(RequestTarget.of("events"));
        var _ = api.upgrade(RequestTarget.of("swarm", "exec"), exec, ExecFrame.PROTOCOL)) {
      succeeds("user rm leaver");

      engine.started.take().closed.get();
      assertEnds(events);
    }
    fails("--credential " + file("leaver") + " node ls", "leaver");
  }

  private static void assertEnds(InputStream stream) {
    try {
      stream.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // The response is incomplete.
    }
  }

  @Test
  void portFollowsTheSettingAndABindFailureIsReported() throws IOException {
    String early = create("early", "--role viewer");
    succeeds("user disable");
    await("the port is closed", () -> !isOpen(port));
    fails("user create late --role viewer -o " + file("late"), "swarm user enable");

    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertTrue(succeeds("user enable").err().contains("cannot accept users"));
      assertTrue(succeeds("info").toString().contains("cannot accept users"));
    }
    await("the port is open", () -> swarm(early + "node ls").code() == 0);
  }

  @Test
  void portClosesWhenTheNodeStopsBeingAManager() throws IOException {
    String address = FreePorts.address();
    SwarmNode other = SwarmNode.builder(directory.resolve("other")).listen(address).start();
    open.add(other);
    other.init(address);
    serve(other, directory.resolve("other.sock"));
    int otherPort = FreePorts.port();
    succeeds("-H unix://" + directory.resolve("other.sock") + " user enable --port " + otherPort);
    assertTrue(isOpen(otherPort));

    other.leave(true);

    await("the port is closed", () -> !isOpen(otherPort));
  }

  private HttpRequest.Builder page(String path) {
    return HttpRequest.newBuilder(URI.create(origin + path))
        .header("Origin", origin)
        .header("X-Swarm-Dashboard", "1");
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return browser.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private HttpResponse<String> post(String path, String form) throws Exception {
    return send(page(path).POST(HttpRequest.BodyPublishers.ofString(form)));
  }

  private String signInForm(String user, String signer, String site) throws Exception {
    String challenge = post("/sign-in/challenge", "").body();
    Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
    signature.initSign(UserCredential.read(file(signer)).key());
    signature.update(("swarm dashboard sign-in\n" + site + "\n" + challenge).getBytes(UTF_8));
    return "challenge=%s&certificate=%s&signature=%s"
        .formatted(
            challenge,
            field(UserCredential.read(file(user)).certificate().getEncoded()),
            field(signature.sign()));
  }

  private static String field(byte[] bytes) {
    return URLEncoder.encode(Base64.getEncoder().encodeToString(bytes), UTF_8);
  }

  @Test
  void dashboardSessionHasTheUsersRoleUntilTheUserIsRemoved() throws Exception {
    create("web", "--role viewer");
    create("boss", "--role admin");
    String path = "/sign-in/credential";
    assertEquals(403, post(path, signInForm("boss", "web", origin)).statusCode());
    assertEquals(403, post(path, signInForm("web", "web", "https://other.test")).statusCode());
    assertEquals(400, post(path, "certificate=x").statusCode());

    String form = signInForm("web", "web", origin);
    String cookie =
        post(path, form).headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
    assertEquals(403, post(path, form).statusCode(), "a challenge is valid once");
    assertEquals(
        "{\"Name\":\"web\",\"Role\":\"viewer\"}",
        send(page("/api/swarm/whoami").header("Cookie", cookie)).body().strip());
    assertEquals(403, send(page("/api/services/x").header("Cookie", cookie).DELETE()).statusCode());

    HttpResponse<InputStream> events =
        browser.send(
            page("/api/events").header("Cookie", cookie).build(),
            HttpResponse.BodyHandlers.ofInputStream());
    assertEquals(200, events.statusCode());
    succeeds("user rm web");
    assertEnds(events.body());
    assertEquals(401, send(page("/api/nodes").header("Cookie", cookie)).statusCode());
    assertTrue(send(page("/").header("Cookie", cookie)).body().contains("sign-in.js"));
    assertEquals(403, post(path, signInForm("web", "web", origin)).statusCode());
  }
}
