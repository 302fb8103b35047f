package dev.swarm.cli.daemon;

import static dev.swarm.cli.daemon.InProcessNodes.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.framework.CommandContext.ClientEnvironment;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.ExecFrame;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.context.ClientContext;
import dev.swarm.cli.daemon.api.AuditRecorder;
import dev.swarm.cli.daemon.api.EngineApiServer;
import dev.swarm.cli.daemon.api.routes.backend.SwarmNodeApiAdapter;
import dev.swarm.cli.daemon.dashboard.DashboardServer;
import dev.swarm.cli.daemon.dashboard.OneTimeLinkAuth;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.core.api.IdSource;
import dev.swarm.host.SystemClock;
import dev.swarm.host.tls.UserCredential;
import dev.swarm.manager.RandomIds;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.CookieManager;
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
import java.util.concurrent.CopyOnWriteArrayList;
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
  private final OneTimeLinkAuth links = new OneTimeLinkAuth(ids);
  private final List<String> audit = new CopyOnWriteArrayList<>();
  private SwarmNode node;
  private Path directory;
  private Path socket;
  private String origin;

  private record Outcome(int code, String out, String err) {}

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    socket = directory.resolve("api.sock");
    String address = FreePorts.address();
    open.add(new AuditRecorder(audit));
    node =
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
            links,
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
    for (String list : List.of("service ls", "stack ls", "node ls")) {
      assertTrue(succeeds(viewer + list).out().contains("STATE"), list);
    }
    assertEquals("", swarm(viewer + "health").err());
    fails(viewer + "join-token worker", "requires the admin role");
    fails(viewer + "join-token -q manager", "requires the admin role");
    fails(viewer + "service logs shop_web", "requires the deployer role");
    fails(deployer + deploy("bank"), "bank");
    succeeds(deploy("bank"));
    fails(deployer + "service logs bank_web", "Error response from daemon: user ci");
    fails(deployer + "user ls", "requires the admin role");
    succeeds(deployer + "stack rm shop");
  }

  @Test
  void viewerCannotConfirmAHeadersValueWithALabelFilter() throws IOException {
    String header = "dev.swarm.domain.header.X-Key";
    succeeds("service create -d --name site --label %s=k3y nginx".formatted(header));
    create("guesser", "--role viewer");
    Endpoint endpoint = ClientContext.ofCredential(file("guesser")).endpoint();

    try (ApiClient viewer = new ApiClient(endpoint);
        ApiClient admin = new ApiClient(new Endpoint.Unix(socket))) {
      assertEquals(1, viewer.get(withLabel("services", header)).size());
      assertEquals(1, admin.get(withLabel("services", header + "=k3y")).size());
      for (String list : List.of("services", "tasks", "events")) {
        for (String guess : List.of("k3y", "wrong")) {
          RequestTarget target = withLabel(list, header + "=" + guess);
          DaemonErrorException denial =
              assertThrows(DaemonErrorException.class, () -> viewer.stream(target).close(), list);
          assertEquals(403, denial.status(), denial::toString);
        }
      }
    } finally {
      succeeds("service rm site");
    }
  }

  private static RequestTarget withLabel(String list, String label) {
    return RequestTarget.of(list).with("filters", "{\"label\":[\"%s\"]}".formatted(label));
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
      IOException end =
          assertThrows(IOException.class, () -> events.transferTo(OutputStream.nullOutputStream()));
      assertTrue(String.valueOf(end.getMessage()).contains("leaver"), end::toString);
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
  void portIsAlsoOnLoopbackAndClosesWhenTheNodeStopsBeingAManager() throws IOException {
    String address = "127.0.0.2:" + FreePorts.port();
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

  @Test
  void renewedCredentialWorksBesideTheOldOneUntilTheOverlapEnds() throws IOException {
    String old = create("rene", "--role viewer");
    fails("user renew rene -o " + file("rene"), "already exists");
    fails("user renew nobody -o " + file("rene2"), "not found");
    assertTrue(succeeds("user renew rene -o " + file("rene2")).out().contains("works until"));
    String renewed = "--credential " + file("rene2") + " ";
    succeeds(old + "node ls");
    succeeds(renewed + "node ls");
    succeeds("user renew rene --overlap 0 -o " + file("rene3"));
    fails(old + "node ls", "revoked");
    fails(renewed + "node ls", "revoked");

    Files.writeString(
        file("rene4"), node.client().users().renew("rene", Duration.ZERO, Duration.ofHours(1)));
    for (String valid : List.of("rene3", "rene4")) {
      try (SwarmClient client = SwarmClient.connect(file(valid))) {
        assertEquals(1, client.nodes().list().size());
      }
    }
  }

  @Test
  void deployerUsesAGrantedSettingAndStackRmKeepsItsExternalSecret() throws IOException {
    String deployer = create("dba", "--role deployer --stack data");
    Path compose =
        Files.writeString(
            directory.resolve("data.yml"),
            """
            services:
              db: {image: postgres, secrets: [data_password], ulimits: {memlock: -1}}
            secrets: {data_password: {external: true}}
            """);
    String deploy = deployer + "stack deploy --detach -c " + compose + " data";
    succeeds(deployer + "secret create data_password " + compose);
    fails(deploy, "swarm user update dba --setting-add ulimits=memlock");
    fails("user update dba --stack-rm date", "no such grant");
    succeeds("user update dba --setting-add ulimits=memlock");
    assertTrue(succeeds("user ls").out().contains("setting:ulimits=memlock"));
    succeeds(deploy);
    succeeds(deployer + "stack rm data");
    succeeds(deployer + "secret inspect data_password");
  }

  /** Starts a node of another swarm, and returns the flags that connect to its socket. */
  private String startNode(String name, String address) throws IOException {
    SwarmNode other = SwarmNode.builder(directory.resolve(name)).listen(address).start();
    open.add(other);
    serve(other, directory.resolve(name + ".sock"));
    return "-H unix://" + directory.resolve(name + ".sock") + " ";
  }

  @Test
  void clientLearnsOfAManagerThatItsCredentialLacks() throws IOException {
    String address = "127.0.0.3:" + FreePorts.port();
    String later = "127.0.0.4:" + FreePorts.port();
    String first = startNode("first", address);
    String second = startNode("second", later);
    succeeds(first + "init --advertise-addr %1$s --listen-addr %1$s".formatted(address));

    succeeds(first + "user enable --port " + FreePorts.port());
    succeeds(first + "user create roam --role viewer -o " + file("roam"));
    String id = succeeds(first + "node ls -q").out().strip();
    succeeds(
        second
            + "join --advertise-addr %1$s --listen-addr %1$s --token %2$s %3$s"
                .formatted(
                    later, succeeds(first + "join-token -q manager").out().strip(), address));
    String user = "--credential " + file("roam") + " ";
    await(
        "the first manager reports the second", () -> swarm(first + "info").out().contains(later));
    succeeds(user + "node ls");

    succeeds(second + "node demote " + id);

    await(
        "the second manager answers",
        () -> swarm(user + "info").out().matches("(?s).*Address: +127\\.0\\.0\\.4\\n.*"));
  }

  @Test
  void restoreListsTheUsersWhoseCredentialsItRevokes() throws IOException {
    create("revived", "--role admin");
    String address = "127.0.0.5:" + FreePorts.port();
    String restored = startNode("restored", address);
    String files =
        "--key-file %s %s".formatted(directory.resolve("backup.key"), directory.resolve("backup"));
    String user = "--credential %s -H tcp://127.0.0.5:%d ".formatted(file("revived"), port);
    succeeds("backup " + files);
    try {
      succeeds(
          restored
              + "restore --advertise-addr %1$s --listen-addr %1$s %2$s".formatted(address, files));
      await(
          "the user is told to wait",
          () -> swarm(user + "node ls").err().contains("restore --finish"));
      assertTrue(
          succeeds(restored + "restore --finish --force")
              .out()
              .matches("(?s).*revived +admin +revoked.*"));
      assertTrue(swarm(user + "node ls").err().contains("has been revoked"));
    } finally {
      // The restored manager competes for the users' port on 127.0.0.1.
      succeeds(restored + "leave --force");
    }
  }

  private void assertAudited(String regex) {
    assertTrue(
        audit.stream().anyMatch(line -> line.replace("\"", "").matches(".*" + regex + ".*")),
        regex + " in " + audit);
  }

  @Test
  void auditLogHasTheAddressTheChangeAndReadsOfTokens() {
    String admin = create("chief", "--role admin");
    succeeds(admin + "service create -d --name audited --replicas 0 nginx:1");
    succeeds(admin + "service update -d --image nginx:2 --env-add KEY=hunter2 audited");
    succeeds(admin + "info");
    assertFalse(audit.stream().anyMatch(line -> line.matches(".*chief.*join tokens.*")));
    succeeds(admin + "join-token -q worker");
    succeeds(admin + "service rm audited");

    assertAudited("Users/CreateUser,object:chief,result:ok,detail:role=USER_ROLE_ADMIN");
    assertAudited(
        "address:127.0.0.1,caller:chief,.*UpdateService.*detail:task.container.image=nginx:2"
            + " task.container.env");
    assertAudited("caller:chief,.*object:join tokens,result:read");
    assertFalse(audit.toString().contains("hunter2"));
  }

  @Test
  void auditLogNamesTheDashboardsBrowserAndItsFailedSignIn() throws Exception {
    String id = succeeds("service create -d --name clicked --replicas 0 nginx").out().strip();
    // Denials are rate limited by address, so this test has its own.
    try (HttpClient other =
        HttpClient.newBuilder()
            .localAddress(InetAddress.getByName("127.0.0.9"))
            .cookieHandler(new CookieManager())
            .build()) {
      String link = links.next(URI.create(origin).getPort()).substring(origin.length());
      for (HttpRequest.Builder request :
          List.of(page(link), page(link), page("/api/services/" + id).DELETE())) {
        other.send(request.build(), HttpResponse.BodyHandlers.discarding());
      }
    }

    assertAudited(
        "address:127.0.0.9,caller:dashboard,operation:sign-in,object:dashboard,result:ok");
    assertAudited("address:127.0.0.9,.*operation:sign-in,object:dashboard,result:denied");
    assertAudited("address:127.0.0.9,caller:dashboard via user .*RemoveService,object:clicked");
  }
}
