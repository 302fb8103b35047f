package dev.swarm.cli.daemon.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.core.net.HostPort;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.RandomIds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DashboardServerTest {
  private static final String REFUSAL = "{\"message\":\"no such node\"}";

  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final OneTimeLinkAuth links = new OneTimeLinkAuth(new RandomIds(new SecureRandom()));
  private volatile String refusal = REFUSAL;
  private HttpServer daemon;
  private DashboardServer server;

  @BeforeEach
  void start() throws IOException {
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    daemon = HttpServer.create(anyPort, 0);
    daemon.createContext("/", this::answer);
    daemon.start();
    serve(links);
  }

  private void serve(AuthMethod method) throws IOException {
    server =
        DashboardServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            Optional.empty(),
            method,
            new Endpoint.Tcp(new HostPort("127.0.0.1", daemon.getAddress().getPort())),
            new RandomIds(new SecureRandom()),
            new SystemClock());
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
    daemon.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    String path = exchange.getRequestURI().toString().replaceFirst("^/v1\\.[0-9]+", "");
    asked.add((exchange.getRequestMethod() + " " + path + " " + body).strip());
    boolean refused = exchange.getRequestMethod().equals("POST");
    byte[] reply = (refused ? refusal : "[]").getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(refused ? 404 : 200, reply.length);
    exchange.getResponseBody().write(reply);
    exchange.close();
  }

  private DashboardTestClient anonymous() {
    return DashboardTestClient.anonymous(server.port());
  }

  private String link() {
    URI link = URI.create(links.next(server.port()));
    return link.getRawPath() + "?" + link.getRawQuery();
  }

  private DashboardTestClient signedIn() throws IOException {
    String cookie = anonymous().get(link()).header("Set-Cookie").orElseThrow();
    return anonymous()
        .with("Cookie", cookie.split(";", 2)[0])
        .with(SecurityFilter.CSRF_HEADER, "1");
  }

  private String origin() {
    return "http://127.0.0.1:" + server.port();
  }

  @Test
  void signInLinkWorksOnlyOnce() throws IOException {
    String link = link();
    DashboardTestClient.Reply first = anonymous().get(link);
    assertEquals(200, first.status());
    String cookie = first.header("Set-Cookie").orElseThrow();
    assertTrue(cookie.contains("HttpOnly"), cookie);
    assertTrue(cookie.contains("SameSite=Strict"), cookie);
    assertFalse(first.body().contains("key="), "the page it leads to has the key in its address");
    assertEquals(403, anonymous().get(link).status());
  }

  @Test
  void userWhoseSessionHasEndedIsAskedForACredential() throws IOException {
    DashboardTestClient user =
        anonymous().with("Cookie", "swarm-dashboard-" + server.port() + "=user-ended");

    String page = user.get("/").body();

    assertTrue(page.contains("swarm user renew"), page);
    assertFalse(page.contains("Press Enter"), page);
    assertTrue(user.get(LoginHandler.SIGN_IN).body().contains("Press Enter"));
    assertEquals(401, user.with(SecurityFilter.CSRF_HEADER, "1").get("/api/info").status());
  }

  @Test
  void refusalNamesACommandInsteadOfAFlag() throws IOException {
    refusal = "{\"message\":\"--stop-pinned to stop tasks\"}";

    DashboardTestClient.Reply reply = signedIn().send("POST", "/api/preview/nodes/n1/drain", "{}");

    assertEquals(
        "{\"message\":\"'swarm node drain --stop-pinned n1' to stop tasks\"}", reply.body());
  }

  @Test
  void newSignInLinkInvalidatesThePreviousOne() throws IOException {
    String before = link();
    String now = link();
    assertEquals(403, anonymous().get(before).status());
    assertEquals(200, anonymous().get(now).status());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/api/nodes", "/api/services/x/logs"})
  void unauthenticatedApiRequestsAreRejected(String path) throws IOException {
    DashboardTestClient stranger = anonymous().with(SecurityFilter.CSRF_HEADER, "1");
    assertEquals(401, stranger.get(path).status());
    assertEquals(401, stranger.with("Cookie", "swarm-dashboard=x").get(path).status());
    assertFalse(stranger.get("/").body().contains("dashboard.js"));
    assertEquals(List.of(), asked);
  }

  @Test
  void signOutInvalidatesTheSession() throws IOException {
    DashboardTestClient guest = signedIn();
    assertEquals(200, guest.get("/api/nodes").status());
    assertEquals(204, guest.with("Origin", origin()).send("POST", "/sign-out", "").status());
    assertEquals(401, guest.get("/api/nodes").status());
  }

  @Test
  void crossSiteRequestsAreRejected() throws IOException {
    DashboardTestClient guest = signedIn();
    DashboardTestClient elsewhere = guest.with("Origin", "http://127.0.0.1:1");
    for (DashboardTestClient other :
        List.of(elsewhere, guest.without(SecurityFilter.CSRF_HEADER))) {
      assertEquals(403, other.get("/api/nodes").status());
      assertEquals(403, other.send("DELETE", "/api/services/x", "").status());
      assertEquals(403, other.send("POST", "/sign-out", "").status());
    }
    assertEquals(List.of(), asked);
    assertEquals(200, guest.with("Origin", origin()).get("/api/nodes").status());
  }

  @Test
  void unknownHostHeaderIsRejected() throws IOException {
    DashboardTestClient rebound = signedIn().with("Host", "evil.example:" + server.port());
    assertEquals(421, rebound.get("/api/nodes").status());
    assertEquals(421, rebound.get("/").status());
    assertEquals(List.of(), asked);
  }

  @ParameterizedTest
  @CsvSource({
    "GET, swarm",
    "GET, swarm/unlockkey",
    "GET, containers/json",
    "GET, nodes/../swarm",
    "GET, nodes/..%2Fswarm",
    "GET, nodes%2F..%2Fswarm",
    "GET, v1.41/swarm",
    "POST, services/create",
    "POST, swarm/leave",
    "GET, stacks/../revisions",
    "POST, stacks/shop/revisions",
    "POST, stacks/shop/deploy",
    "DELETE, stacks/shop/revisions",
    "POST, secrets/apply",
    "POST, containers/create",
    "DELETE, nodes/x",
    "DELETE, secrets/x",
    "DELETE, volumes/data",
    "DELETE, swarm/volumes/..",
    "POST, swarm/volumes/data/export",
    "POST, swarm/volumes/data/import",
    "POST, swarm/backups/enable",
    "POST, swarm/proxy/disable",
    "POST, preview/swarm/leave",
  })
  void requestsOutsideTheAllowlistAreNotProxied(String method, String path) throws IOException {
    int status = signedIn().with("Origin", origin()).send(method, "/api/" + path, "").status();
    assertTrue(status == 404 || status == 400, () -> "status " + status);
    assertEquals(List.of(), asked);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/services/x/progress?rollback=true", "/stacks/shop/deploy"})
  void progressRequestsAreProxied(String path) throws IOException {
    var _ = signedIn().get("/api" + path);
    assertEquals(List.of("GET " + path), asked.stream().map(String::strip).toList());
  }

  @ParameterizedTest
  @CsvSource({
    "POST, /swarm/volumes/shop_DB-1.x/move?node=a",
    "POST, /swarm/volumes/data/cancel-move?node=a",
    "POST, /swarm/volumes/data/resolve",
    "DELETE, /swarm/volumes/data?node=a",
    "POST, /nodes/a/drain",
    "POST, /services/a/restart",
    "POST, /stacks/shop/cancel",
    "POST, /stacks/shop/rollback",
    "POST, /stacks/shop/stop",
    "POST, /swarm/backups/restore",
    "POST, /swarm/proxy/certificate",
    "POST, /swarm/proxy/maintenance",
    "DELETE, /preview/services/a",
  })
  void actionsAreProxiedOnlyFromTheDashboard(String method, String path) throws IOException {
    DashboardTestClient guest = signedIn();
    assertEquals(
        403, guest.without(SecurityFilter.CSRF_HEADER).send(method, "/api" + path, "").status());
    var _ = guest.send(method, "/api" + path, "");
    assertEquals(List.of(method + " " + path), asked);
  }

  @Test
  void requestsAndErrorsAreProxiedUnchanged() throws IOException {
    DashboardTestClient.Reply reply =
        signedIn()
            .with("Origin", origin())
            .send("POST", "/api/nodes/x/update?version=7", "{\"Role\":\"worker\"}");
    assertEquals(404, reply.status());
    assertTrue(reply.body().contains("no such node"), reply::body);
    assertEquals(List.of("POST /nodes/x/update?version=7 {\"Role\":\"worker\"}"), asked);
  }

  @Test
  void contentSecurityPolicyAllowsOnlySameOriginScripts() throws IOException {
    DashboardTestClient guest = signedIn();
    for (DashboardTestClient.Reply reply :
        List.of(guest.get("/"), anonymous().get("/"), guest.get("/none"), guest.get("/api/x"))) {
      String policy = reply.header("Content-Security-Policy").orElseThrow();
      assertTrue(policy.startsWith("default-src 'none'; script-src 'self';"), policy);
      assertFalse(policy.contains("unsafe") || policy.contains("http"), policy);
      assertEquals("nosniff", reply.header("X-Content-Type-Options").orElseThrow());
    }
    for (String path : List.of("/", "/dashboard.css", "/forward.html", "/sign-in.html")) {
      String text = guest.get(path).body();
      assertFalse(text.contains("//"), path + " loads something from elsewhere");
      assertFalse(text.matches("(?s).*(<script>|<style| style=| on[a-z]+=).*"), path);
    }
  }

  @Test
  void withoutAPasswordOnlyACredentialFileSignsIn() throws IOException {
    server.close();
    serve(new AuthMethod.UsersOnly());
    DashboardTestClient client =
        anonymous().with("Origin", origin()).with(SecurityFilter.CSRF_HEADER, "1");
    assertEquals(
        Optional.empty(), client.send("POST", "/sign-in", "password=").header("Set-Cookie"));
    assertEquals(401, client.get("/api/nodes").status());
    String page = client.get("/").body();
    assertTrue(page.contains("credential") && !page.contains("password"), page);
  }
}
