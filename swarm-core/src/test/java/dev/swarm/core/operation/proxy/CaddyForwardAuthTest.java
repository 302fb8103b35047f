package dev.swarm.core.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.testing.TestSuite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests with the real Caddy what visitors get, and what backends learn about them. */
@Tag("root")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CaddyForwardAuthTest {
  /**
   * Admits the cookie "session". Otherwise it says what it was asked, and closes the connection, so
   * that a proxy with a pool keeps dialing.
   */
  private static final String AUTH =
      """
      {"listen": [":9091"], "automatic_https": {"disable": true}, "routes": [
        {"match": [{"header": {"Cookie": ["session"]}}],
         "handle": [{"handler": "static_response",
           "headers": {"Remote-User": ["ann"], "Set-Cookie": ["part0=a", "part1=b"]}}]},
        {"handle": [{"handler": "static_response", "status_code": 401, "close": true, "body":
          "{http.request.method} {http.request.uri} {http.request.header.X-Forwarded-Method} {http.request.header.X-Forwarded-Host} {http.request.header.X-Forwarded-Uri}"}]}]}
      """;

  /** Says who the user is. */
  private static final String APP =
      """
      {"listen": [":8001"], "automatic_https": {"disable": true}, "routes": [{"handle": [{"handler": "static_response",
        "headers": {"User": ["{http.request.header.Remote-User}"], "Set-Cookie": ["app=c"]},
        "body": "user={http.request.header.Remote-User} {http.request.body}"}]}]}
      """;

  /**
   * Answers with the request's headers and trailers as the most lenient CGI server names them. Port
   * 8002 answers with 200, and port 9092 with 403.
   */
  private static final String ECHO =
      """
      import http.server, re, threading
      http.client._MAXHEADERS = 1000
      class Echo(http.server.BaseHTTPRequestHandler):
          def do_GET(self):
              fields = self.headers.items()
              if self.headers["Transfer-Encoding"]:
                  while size := int(self.rfile.readline(), 16):
                      self.rfile.read(size + 2)
                  fields += http.client.parse_headers(self.rfile).items()
              self.send_response(200 if self.server.server_port == 8002 else 403)
              self.end_headers()
              for name, value in fields:
                  self.wfile.write(f"{re.sub('[^A-Z0-9]', '_', name.upper())}={value}\\n".encode())
          do_POST = do_GET
          def log_message(self, *unused):
              pass
      for port in 8002, 9092:
          threading.Thread(target=http.server.ThreadingHTTPServer(("", port), Echo).serve_forever).start()
      print(flush=True)
      """;

  /** All characters of a header's name other than letters and digits. */
  private static final String SEPARATORS = "-_.!#$%&'*+^`|~";

  private static final String SESSION = "-HCookie: session";

  private final RouteOptionFixture shop = new RouteOptionFixture();
  private final Path directory;
  private final RealCaddy caddy;

  CaddyForwardAuthTest(@TempDir Path directory) {
    this.directory = directory;
    caddy = new RealCaddy(directory);
  }

  @BeforeEach
  void deployAuthService() throws IOException {
    RealCaddy.assumePrograms("caddy curl openssl ip python3");
    shop.serve("auth", "b.test:9091,b.test/echo:9092");
  }

  @AfterEach
  void stop() {
    caddy.stop();
  }

  @Test
  void admitsOnlyWhatItsServiceAdmitsAndNamesTheUser() throws IOException {
    shop.serve(
        "web",
        "a.test:8001,a.test/public:8001,a.test/down:8001",
        "forward-auth=auth:9091/verify",
        "forward-auth@a.test/public=false",
        "forward-auth@a.test/down=auth:9093");
    caddy.start(shop, AUTH, APP);

    assertEquals(
        "GET /verify POST a.test /x?y=1",
        caddy.get("a.test/x?y=1", "-dbody", "-HX-Forwarded-Host: b.test"));
    String[] forged = {"-HRemote-User: eve", SESSION, "-dbody"};
    assertEquals("user=ann body", caddy.get("a.test/", forged));
    assertEquals("user= body", caddy.get("a.test/public", forged));
    assertEquals("502", caddy.get("a.test/down", SESSION, "-w%{http_code}"));
  }

  /** With kept-alive connections to the auth service, the application answers some checks. */
  @Test
  @Timeout(value = 500, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void onlyTheAuthServiceAnswersChecksUnderLoad() throws IOException {
    shop.serve("web", "a.test:8001", "forward-auth=auth:9091/verify");
    caddy.start(shop, AUTH, APP);
    caddy.discardLog();
    long requests = TestSuite.FULL ? 30_000 : 4_000;

    CompletableFuture<Map<String, Long>> members = flood(requests, SESSION);
    CompletableFuture<Map<String, Long>> visitors = flood(requests, "-HCookie: none");

    assertEquals(Map.of("401 user=", requests), visitors.join());
    assertEquals(Map.of("200 user=ann", requests), members.join());
  }

  /** Sends requests in parallel, and counts their outcomes. */
  private CompletableFuture<Map<String, Long>> flood(long requests, String cookie)
      throws IOException {
    Process curl =
        caddy.curl(
            "a.test/[1-" + requests + "]",
            cookie,
            "--no-globoff",
            "--no-progress-meter",
            "--parallel",
            "--parallel-max",
            "32",
            "-o/dev/null",
            "-w%{http_code} user=%header{user}\\n");
    return CompletableFuture.supplyAsync(
        () ->
            curl.inputReader(StandardCharsets.UTF_8)
                .lines()
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting())),
        task -> new Thread(task).start());
  }

  @Test
  void noSpellingOfAnIdentityHeaderReachesAnyRoute() throws IOException {
    startEchoingSite();
    String[] forged =
        forge(
            "Remote-User",
            "REMOTE-GROUPS",
            "X-Auth-Request-Preferred-Username",
            "X-Authentik-Meta-App",
            "X-Forwarded-User",
            "X-Forwarded-Access-Token",
            "X-Forwarded-For",
            "X-Forwarded-Host",
            "X-Real-Ip");

    for (String version : List.of("--http1.1", "--http2")) {
      for (String url : List.of("a.test/", "a.test/public", "www.a.test/")) {
        String seen = caddy.get(url, with(forged, version, SESSION, "-HApi_Key: kept"));
        assertFalse(seen.contains("forged"), seen);
        assertTrue(seen.contains("API_KEY=kept"), seen);
      }
    }
    assertEquals(
        "400",
        caddy.get("a.test/", "--http1.1", "-HRemote User: x", "-o/dev/null", "-w%{http_code}"));
  }

  @Test
  void trailerSuppliesNoIdentity() throws IOException {
    startEchoingSite();
    String script =
        """
        import socket, ssl, sys
        tls = ssl._create_unverified_context().wrap_socket(socket.create_connection(("127.0.0.1", 443), 30), server_hostname="a.test")
        tls.send(f"POST {sys.argv[1]} HTTP/1.1\\r\\nHost: a.test\\r\\nCookie: session\\r\\nConnection: close\\r\\n".encode()
            + b"Transfer-Encoding: chunked\\r\\nTrailer: Remote-User\\r\\n\\r\\n1\\r\\nx\\r\\n0\\r\\nRemote-User: forged\\r\\nRemote-Name: forged\\r\\n\\r\\n")
        print(tls.makefile().read())
        """;

    for (String path : List.of("/", "/public")) {
      String seen = caddy.run("python3", "-c", script, path);
      assertTrue(seen.contains("TRANSFER_ENCODING=chunked"), seen);
      assertFalse(seen.contains("forged"), seen);
    }
  }

  @Test
  void connectionHeaderRemovesNoVerifiedHeader() throws IOException {
    shop.serve("staff", "c.a.test:8002", "basic-auth=users");
    startEchoingSite();

    for (String options :
        List.of("Remote-User", "keep-alive, remote-user", "Upgrade,REMOTE-USER")) {
      String seen = caddy.get("a.test/", "--http1.1", SESSION, "-HConnection: " + options);
      assertTrue(seen.contains("REMOTE_USER=ann"), seen);
    }
    String seen =
        caddy.get("c.a.test/", "--http1.1", "-uann:secret", "-HConnection: Authorization");
    assertTrue(seen.contains("AUTHORIZATION=Basic"), seen);
  }

  /** The proxy would check none of the requests on an upgraded connection. */
  @Test
  void connectionUpgradesToAWebSocketButNotToMoreHttp() throws IOException {
    shop.serve("staff", "c.a.test:8002,c.a.test/admin:8002", "allow@c.a.test/admin=192.0.2.7");
    startEchoingSite();
    String[] upgrade = {"--http1.1", SESSION, "-HConnection: keep-alive, Upgrade"};

    for (String url : List.of("a.test/", "a.test/public", "c.a.test/")) {
      String seen = caddy.get(url, with(upgrade, "-HUpgrade: websocket"));
      assertTrue(seen.contains("UPGRADE=websocket") && seen.contains("CONNECTION=Upgrade"), seen);
      for (String protocol : List.of("h2c", "websocket, H2C", "HTTP/2.0", "TLS/1.2")) {
        seen = caddy.get(url, with(upgrade, "-HUpgrade: " + protocol));
        assertTrue(seen.contains("HOST=") && !seen.contains("UPGRADE="), seen);
      }
    }
  }

  @Test
  void visitorCannotDescribeAnotherRequestToTheAuthService() throws IOException {
    shop.serve("asking", "c.a.test:8002", "forward-auth=auth:9092");
    startEchoingSite();
    String[] forged =
        forge(
            "X-Forwarded-Method",
            "X-Forwarded-Proto",
            "X-Forwarded-Host",
            "X-Forwarded-Uri",
            "X-Forwarded-For",
            "X-Real-Ip",
            "X-Original-Url",
            "X-Original-Method");
    String[] others = forge("Forwarded", "X-Forwarded-Port", "X-Forwarded-Prefix");

    String seen =
        caddy.get(
            "c.a.test/x", with(with(forged, others), "--http1.1", "-HConnection: X-Forwarded-Uri"));
    assertTrue(seen.contains("X_FORWARDED_URI=/x\n") && !seen.contains("forged"), seen);
    seen = caddy.get("b.test/echo", with(forged, "-HX-Authentik-Csrf: kept"));
    assertTrue(seen.contains("X_AUTHENTIK_CSRF=kept"), seen);
    assertTrue(seen.contains("X_FORWARDED_HOST=b.test") && !seen.contains("forged"), seen);
    for (String path : List.of("/open/../x", "/open/%2e%2e/x", "/open/..;/x", "/open/..%5Cx")) {
      assertEquals("400", caddy.get("c.a.test" + path, "-w%{http_code}"), path);
    }
    assertTrue(caddy.get("c.a.test/a..b;c").contains("X_FORWARDED_URI=/a..b;c"));
  }

  @Test
  void cookiesOfAnAdmittingAnswerReachTheVisitor() throws IOException {
    shop.serve(
        "web",
        "a.test:8001,a.test/small:8001",
        "forward-auth=auth:9091",
        "compress@a.test/small=true");
    caddy.start(shop, AUTH, APP);

    assertEquals(List.of("part0=a", "part1=b", "app=c"), cookies("a.test/"));
    assertEquals(List.of("part0=a", "part1=b", "app=c"), cookies("a.test/small"));
  }

  /** Nothing listens on the new port, so the first attempt fails. */
  @Test
  void cookiesOfAnAdmittingAnswerOutlastAStickyAttemptOnAnotherVersion() throws IOException {
    String[] options = {"forward-auth=auth:9091", "sticky=true"};
    shop.serve(shop.version(1, false, "a.test:8001", options));
    shop.serve(shop.version(2, true, "a.test:9000", options));
    caddy.start(shop, AUTH, APP);

    // Some requests try the outdated version first.
    for (int i = 0; i < 3; i++) {
      List<String> cookies = cookies("a.test/");
      assertTrue(cookies.containsAll(List.of("part0=a", "part1=b", "app=c")), cookies::toString);
    }
  }

  private List<String> cookies(String url) throws IOException {
    return caddy
        .get(url, SESSION, "-i")
        .lines()
        .filter(line -> line.startsWith("set-cookie:"))
        .map(line -> line.substring("set-cookie:".length()).strip())
        .toList();
  }

  private void startEchoingSite() throws IOException {
    shop.serve(
        "web",
        "a.test:8002,a.test/public:8002,www.a.test:8002",
        "forward-auth=auth:9091/verify",
        "forward-auth@a.test/public=false");
    caddy.start(shop, AUTH);
    assertEquals('\n', caddy.spawn("python3", "-c", ECHO).getInputStream().read());
  }

  /** Returns curl's flags for each name with each separator, in one place and in all places. */
  private String[] forge(String... names) throws IOException {
    List<String> headers = new ArrayList<>();
    for (String name : names) {
      for (String separator : SEPARATORS.split("", SEPARATORS.length())) {
        headers.add(name.replace("-", separator));
        for (int at = name.indexOf('-'); at >= 0; at = name.indexOf('-', at + 1)) {
          headers.add(name.substring(0, at) + separator + name.substring(at + 1));
        }
      }
    }
    Path file = Files.createTempFile(directory, "headers", "");
    Files.write(file, headers.stream().distinct().map(name -> name + ": forged").toList());
    return new String[] {"-H@" + file};
  }

  private static String[] with(String[] flags, String... more) {
    return Stream.concat(Stream.of(flags), Stream.of(more)).toArray(String[]::new);
  }
}
