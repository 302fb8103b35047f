package dev.swarm.cli.daemon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.daemon.InProcessNodes;
import dev.swarm.cli.daemon.api.http.DaemonVersionAndHostInfo;
import dev.swarm.cli.daemon.api.http.HostFacts;
import dev.swarm.cli.daemon.api.http.HttpBodyCodec;
import dev.swarm.cli.daemon.api.http.UserCertificateHeader;
import dev.swarm.cli.daemon.api.proxy.UnixSocketEngineClient;
import dev.swarm.cli.daemon.api.users.ManagerUsers;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.UserTlsContexts;
import dev.swarm.host.SystemClock;
import dev.swarm.host.tls.UserCredential;
import dev.swarm.manager.rpc.tls.CallingUser;
import dev.swarm.node.SwarmNode;
import dev.swarm.testing.FreePorts;
import dev.swarm.v1.CreateUserRequest;
import dev.swarm.v1.RemoveUserRequest;
import dev.swarm.v1.UserAccessSpec;
import dev.swarm.v1.UserRole;
import dev.swarm.v1.UsersGrpc;
import dev.swarm.worker.identity.NodeDirectory;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Calls every route as every kind of caller. The users are a real manager's, but the routes act on
 * a fake node, leader and engine. {@code route-roles.txt} lists each route's expected role.
 */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RouteRolesTest {
  /** Valid enough for the network and exec routes to call the leader. */
  private static final String BODY = "{\"Driver\":\"overlay\",\"Target\":\"x\",\"Cmd\":[\"sh\"]}";

  private final Map<String, Role> expected = new TreeMap<>();
  private final Map<Role, UserCredential> credentials = new EnumMap<>(Role.class);
  private final List<String> leaderCallers = new CopyOnWriteArrayList<>();
  private final List<String> audit = new CopyOnWriteArrayList<>();
  private final List<AutoCloseable> open = new ArrayList<>();
  private final FakeNode node = new FakeNode();
  private final int port = FreePorts.port();
  private UsersGrpc.UsersBlockingStub users;
  private FakeEngine engine;
  private EngineApiServer server;
  private Path directory;

  /** Sends a request's text, and returns the response's; empty if there is none. */
  private interface Client {
    String exchange(String request) throws IOException;
  }

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    try (InputStream in = RouteRolesTest.class.getResourceAsStream("route-roles.txt")) {
      new String(in.readAllBytes(), UTF_8)
          .lines()
          .map(line -> line.split(" ", 2))
          .forEach(row -> expected.put(row[1], Role.valueOf(row[0])));
    }
    String address = FreePorts.address();
    SwarmNode manager = SwarmNode.builder(directory.resolve("manager")).listen(address).start();
    open.add(manager);
    manager.init(address);
    users = UsersGrpc.newBlockingStub(manager.channel());
    var _ = users.setUserAccess(UserAccessSpec.newBuilder().setEnabled(true).setPort(port).build());
    for (Role role : Role.values()) {
      credentials.put(role, create(name(role), role));
    }
    node.users =
        Optional.of(
            new ManagerUsers(
                manager.manager().orElseThrow().users(), InetAddress.getLoopbackAddress()));
    startServer();
    open.add(new AuditRecorder(audit));
    InProcessNodes.await(
        "the port is open", () -> !as(Role.VIEWER).exchange(request("GET /_ping")).isEmpty());
  }

  private void startServer() throws IOException {
    FakeLeader leader = new FakeLeader(directory.toString());
    open.add(leader);
    Service.Builder service = Service.newBuilder().setId("x");
    // The leader refuses an update of any other version, and a route would retry that for a minute.
    service.getMetaBuilder().getVersionBuilder().setIndex(7);
    leader.services.put("x", service.build());
    engine = new FakeEngine(directory.resolve("engine.sock"));
    open.add(engine);
    engine.honoursConnectionClose = true;
    engine.reply("/info", "{\"HttpProxy\":\"http://user:secret@proxy\"}");
    engine.reply("/distribution/", "{\"Descriptor\":{}}");
    open.add(Thread.startVirtualThread(this::refuseEngineCalls)::interrupt);
    Channel recorded =
        ClientInterceptors.intercept(
            leader.channel(),
            new ClientInterceptor() {
              @Override
              public <Q, R> ClientCall<Q, R> interceptCall(
                  MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                if (!method.equals(WatchGrpc.getWatchMethod())) {
                  leaderCallers.add(CallingUser.current().map(Principal::name).orElse("nobody"));
                }
                return next.newCall(method, options);
              }
            });
    server =
        EngineApiServer.start(
            new EngineApiServer.ListenAddresses(List.of(directory.resolve("api.sock")), List.of())
                .withTaskSocket(directory.resolve("task.sock")),
            new DaemonVersionAndHostInfo(
                "0.1.0", 24, 47, "amd64", () -> new HostFacts("host", 2, 1 << 30)),
            node,
            () -> recorded,
            () -> "abcdefghijklmnopqrstuvwxy",
            new SystemClock(),
            Optional.of(new UnixSocketEngineClient(engine.socket(), new SystemClock())));
    open.add(server);
  }

  private void refuseEngineCalls() {
    while (true) {
      try (FakeEngine.Call call = engine.next()) {
        call.write("HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
      } catch (IOException | InterruptedException stopped) {
        return;
      }
    }
  }

  @BeforeEach
  void forget() {
    leaderCallers.clear();
    node.requests.clear();
    engine.heads.clear();
    audit.clear();
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private static String name(Role role) {
    return role.name().toLowerCase(Locale.ROOT);
  }

  private UserCredential create(String name, Role role) {
    CreateUserRequest.Builder request = CreateUserRequest.newBuilder();
    request
        .getSpecBuilder()
        .setName(name)
        .setRole(UserRole.valueOf("USER_ROLE_" + role))
        .addAllStacks(role == Role.DEPLOYER ? List.of("x") : List.of());
    return UserCredential.parse(users.createUser(request.build()).getCredential());
  }

  private static String request(String operation) {
    return request(operation, operation.endsWith("/exec") ? "Upgrade: swarm-exec\r\n" : "", BODY);
  }

  private static String request(String operation, String headers, String json) {
    String body = operation.startsWith("POST") ? json : "";
    return "%s?version=1&stdout=1&until=1 HTTP/1.0\r\nContent-Type: application/json\r\nContent-Length: %d\r\n%s\r\n%s"
        .formatted(operation.replaceAll("\\{[\\w.]+}", "x"), body.length(), headers, body);
  }

  private UserCredential credential(Role role) {
    return Objects.requireNonNull(credentials.get(role));
  }

  private Client as(Role role) {
    return as(credential(role));
  }

  private Client as(UserCredential user) {
    return with(user.key(), user.certificate());
  }

  private Client with(PrivateKey key, X509Certificate certificate) {
    return over(UserTlsContexts.client(key, certificate, authority(), new SystemClock(), _ -> {}));
  }

  private X509Certificate authority() {
    return credential(Role.ADMIN).authority();
  }

  private Client over(SSLContext tls) {
    return request -> {
      ByteArrayOutputStream response = new ByteArrayOutputStream();
      try (Socket socket =
          tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
        socket.setTcpNoDelay(true);
        socket.getOutputStream().write(request.getBytes(UTF_8));
        socket.getInputStream().transferTo(response);
      } catch (IOException e) {
        // The handshake failed, or the connection was reset after the response.
      }
      return response.toString(UTF_8);
    };
  }

  private Client socket(String name) {
    return request -> {
      try (SocketChannel channel = new RawHttpClient(directory.resolve(name)).open()) {
        RawHttpClient.writeAll(channel, request.getBytes(UTF_8));
        return new String(RawHttpClient.readAll(channel), UTF_8);
      }
    };
  }

  private static int status(String response) {
    return response.isEmpty() ? 0 : Integer.parseInt(response.split(" ", 3)[1]);
  }

  /** Returns the engine's requests, except the daemon's own for the engine's version. */
  private List<String> engineRequests() {
    return engine.heads.stream()
        .filter(head -> !head.matches("(?s)GET \\S*/(_ping|version) .*"))
        .toList();
  }

  private void assertNothingHappened(String operation) {
    assertEquals(List.of(), leaderCallers, operation);
    assertEquals(List.of(), List.copyOf(node.requests), operation);
    assertEquals(List.of(), engineRequests(), operation);
  }

  @Test
  void everyRouteHasItsExpectedRole() {
    assertEquals(expected, new TreeMap<>(server.roles()));
  }

  @ParameterizedTest
  @EnumSource
  void userMayCallExactlyTheRoutesOfItsRole(Role role) throws IOException {
    Client client = as(role);
    for (Map.Entry<String, Role> route : expected.entrySet()) {
      forget();
      String operation = route.getKey();
      String response = client.exchange(request(operation));
      if (role == Role.ADMIN && operation.contains("/adopt")) {
        assertTrue(response.contains("not available over TCP"), response);
      } else if (role.includes(route.getValue())) {
        assertFalse(Set.of(0, 401, 403).contains(status(response)), operation + response);
        assertTrue(leaderCallers.stream().allMatch(name(role)::equals), operation + leaderCallers);
        if (role != Role.ADMIN && !operation.contains("/distribution/")) {
          assertEquals(List.of(), engineRequests(), operation);
          assertEquals(List.of(), List.copyOf(node.requests), operation);
        }
      } else {
        assertEquals(403, status(response), operation);
        assertTrue(
            response.contains(operation + " requires the " + name(route.getValue()) + " role"),
            response);
        assertNothingHappened(operation);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"api.sock", "task.sock"})
  void socketClientIsAnAdministratorWithAName(String socket) throws IOException {
    for (String operation : expected.keySet()) {
      String response = socket(socket).exchange(request(operation));
      assertFalse(Set.of(0, 401, 403).contains(status(response)), operation + response);
    }
    assertEquals(Set.of("user " + System.getProperty("user.name")), Set.copyOf(leaderCallers));
  }

  @Test
  void revokedUserMayCallNoRoute() throws IOException {
    Client revoked = as(create("revoked", Role.ADMIN));
    var _ = users.removeUser(RemoveUserRequest.newBuilder().setName("revoked").build());
    for (String operation : expected.keySet()) {
      assertEquals(401, status(revoked.exchange(request(operation))), operation);
      assertNothingHappened(operation);
    }
  }

  @Test
  void clientWithANodesCertificateOrNoneGetsNoResponse() throws Exception {
    NodeIdentity identity =
        new NodeDirectory(directory.resolve("manager"), new SecureRandom())
            .identity()
            .load()
            .orElseThrow();
    KeyStore trusted = KeyStore.getInstance("JKS");
    trusted.load(null, null);
    trusted.setCertificateEntry("users", authority());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext anonymous = SSLContext.getInstance("TLS");
    anonymous.init(null, trust.getTrustManagers(), null);
    for (Client client :
        List.of(
            with(
                identity.key(),
                (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(identity.chainPem()))),
            over(anonymous))) {
      for (String operation : expected.keySet()) {
        assertEquals("", client.exchange(request(operation)), operation);
        assertNothingHappened(operation);
      }
    }
  }

  @Test
  void onlyAnAdministratorReachesTheEngine() throws IOException {
    Client deployer = as(Role.DEPLOYER);
    for (String request :
        List.of(
            request("GET /images/json"),
            request("GET /v1.41/volumes"),
            request("DELETE /v1.41/volumes/data"),
            request("GET /services/../containers/json"),
            request("POST /session", "Connection: Upgrade\r\nUpgrade: h2c\r\n", ""),
            request("POST /networks/create", "", "{\"Name\":\"n\",\"Driver\":\"bridge\"}"),
            request("POST /networks/create", "", "{\"Name\":\"n\",\"ConfigOnly\":true}"))) {
      assertEquals(403, status(deployer.exchange(request)), request);
    }
    assertEquals(400, status(deployer.exchange(request("GET /distribution/../containers/x/json"))));
    assertTrue(status(deployer.exchange("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")) >= 400);
    assertFalse(deployer.exchange(request("GET /info")).contains("secret"));
    assertEquals(200, status(deployer.exchange(request("GET /volumes"))));
    assertEquals(404, status(deployer.exchange(request("GET /volumes/data"))));
    assertEquals(404, status(deployer.exchange(request("DELETE /volumes/data"))));
    assertEquals(List.of(), engineRequests());

    assertTrue(as(Role.ADMIN).exchange(request("GET /info")).contains("secret"));
    assertEquals(404, status(as(Role.ADMIN).exchange(request("GET /volumes"))));
    assertTrue(engineRequests().getLast().startsWith("GET /volumes"));
  }

  @Test
  void deployerLooksUpADigestWithItsRegistryCredentials() throws IOException {
    String lookup =
        request("GET /distribution/registry.test/team/app/json", "X-Registry-Auth: e30=\r\n", "");

    assertEquals(200, status(as(Role.DEPLOYER).exchange(lookup)));

    String head = engineRequests().getFirst();
    assertTrue(head.contains("/distribution/registry.test/team/app/json "), head);
    assertTrue(head.contains("X-Registry-Auth: e30="), head);
  }

  @Test
  void userCannotActAsAnotherByNamingItsCertificate() throws IOException {
    String name = UserCertificateHeader.NAME;
    String admin = UserCertificateHeader.of(credential(Role.ADMIN).certificate()).get(name);

    assertEquals(
        403,
        status(
            as(Role.VIEWER)
                .exchange(request("POST /swarm/leave", name + ": " + admin + "\r\n", ""))));
    assertNothingHappened(name);
  }

  @ParameterizedTest
  @EnumSource
  void taskSocketServesNoExtensionRouteToAnyUser(Role role) throws IOException {
    String name = UserCertificateHeader.NAME;
    String user = UserCertificateHeader.of(credential(role).certificate()).get(name);

    for (String operation : server.extensions()) {
      var _ = socket("task.sock").exchange(request(operation, name + ": " + user + "\r\n", BODY));

      assertEquals(List.of(), leaderCallers, operation);
      assertEquals(List.of(), List.copyOf(node.requests), operation);
    }
  }

  @Test
  void denialsAndLocalChangesAreAuditedWithoutTheirQueries() throws Exception {
    // A caller's denials are rate limited, so this test has its own.
    var _ = as(create("audited", Role.VIEWER)).exchange(request("POST /swarm/leave"));
    for (String operation :
        List.of("GET /volumes", "POST /swarm/leave", "POST /swarm/unlock", "POST /build")) {
      var _ = as(Role.ADMIN).exchange(request(operation));
    }

    for (String line :
        List.of(
            "audited POST /swarm/leave /swarm/leave denied",
            "admin POST /swarm/leave /swarm/leave ok",
            "admin POST /swarm/unlock /swarm/unlock failed",
            "admin POST /build /build proxied")) {
      InProcessNodes.await(
          line, () -> audit.stream().map(RouteRolesTest::summary).anyMatch(line::equals));
    }
    assertFalse(audit.toString().contains("/volumes"), audit::toString);
  }

  private static String summary(String line) {
    JsonNode json = HttpBodyCodec.parse(line);
    return Stream.of("caller", "operation", "object", "result")
        .map(field -> json.path(field).asText())
        .collect(Collectors.joining(" "));
  }

  @Test
  void deployersRegistryLoginSucceedsWithoutReachingTheEngine() throws IOException {
    String login = request("POST /auth", "", "{\"serveraddress\":\"registry.test\"}");
    assertTrue(as(Role.DEPLOYER).exchange(login).contains("Login Succeeded"));
    assertNothingHappened(login);
    var _ = as(Role.ADMIN).exchange(login);
    assertTrue(engineRequests().getLast().startsWith("POST /auth"));
  }
}
