package dev.swarm.core.operation.proxy;

import static dev.swarm.core.operation.proxy.RouteOptionFixture.HASH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.spec.AccessLogLine;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.UpdateProxyRequest;
import docker.swarmkit.v1.LogMessage;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real Caddy with the generated config, in a network namespace. */
@Tag("root")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CaddyOptionsTest {
  private static final List<String> USERS = List.of("al", "ann", "anna", "j.o+e@a.test");

  /** Listens on every virtual IP, and describes the request. */
  private static final String BACKEND =
      """
      {"listen": [":8000"], "protocols": ["h1", "h2", "h2c"], "automatic_https": {"disable": true},
       "routes": [{"handle": [{"handler": "static_response",
         "headers": {"X-Frame-Options": ["SAMEORIGIN"], "X-Powered-By": ["test"], "X-Token": ["hidden"]},
         "body": "{http.request.scheme} {http.request.proto} {http.request.uri} {http.request.header.X-Forwarded-Prefix}"}]}]}
      """;

  /** Says which host it was asked for. */
  private static final String APP =
      """
      {"listen": [":8001"], "automatic_https": {"disable": true}, "routes": [{"handle": [{"handler": "static_response",
        "body": "{http.request.host}"}]}]}
      """;

  private final RouteOptionFixture shop = new RouteOptionFixture();
  private final RealCaddy caddy;

  CaddyOptionsTest(@TempDir Path directory) {
    caddy = new RealCaddy(directory);
  }

  @BeforeEach
  void requireCaddy() throws IOException {
    RealCaddy.assumePrograms("caddy curl openssl ip");
  }

  @AfterEach
  void stop() {
    caddy.stop();
  }

  @Test
  void noSpellingOfAPathAvoidsItsAccessRules() throws IOException {
    shop.rotate(
        USERS.stream()
            .map(user -> user + ":" + HASH.replace("$2a", "$2y") + "\n")
            .collect(Collectors.joining()));
    shop.serve(
        "web",
        "a.test:8000,a.test/admin:8000,a.test/admin/api:8000,a.test/admin/hook:8000,a.test/office:8000",
        "basic-auth@a.test/admin=users",
        "basic-auth@a.test/admin/hook=false",
        "allow@a.test/office=127.0.0.02, [fd00::1]/64 ::ffff:192.0.2.1");
    shop.store("broken", "a.test/broken:8000", "basic-auth=missing");
    start();

    assertStatus(200, "/", "/administrator", "/admin/hook", "/a..b?x=/../;");
    assertStatus(401, "/admin", "/admin/api", "//admin", "/ADMIN/", "/%61dmin", "/admin%2Fx");
    assertStatus(
        400,
        "/x/../admin",
        "/admin/../x",
        "/admin/%2e%2e/x",
        "/admin;x",
        "/x/..;/admin",
        "/admin%5Cx",
        "/admin%00");
    assertStatus(503, "/broken", "//Broken/x");
    for (String user : USERS) {
      assertEquals("200", status("/admin", "-u", user + ":secret"), user);
    }
    assertEquals("401", status("/admin", "-u", "ann:wrong"));
    assertEquals("401", status("/admin", "-u", "an:secret"));
    assertEquals("403", status("/office", "-H", "X-Forwarded-For: 127.0.0.2"));
    assertEquals("200", status("/office", "--interface", "127.0.0.2"));
  }

  @Test
  void pathOfASecondDomainLeadsToNoProtectedPage() throws IOException {
    shop.serve("web", "a.test/admin:8000,b.test/shop:8000", "basic-auth@a.test/admin=users");
    start();

    assertEquals("200", get("b.test/shop/x", "-o/dev/null", "-w%{http_code}"));
    assertEquals("400", get("b.test/shop/..;/admin", "-o/dev/null", "-w%{http_code}"));
  }

  @Test
  void removedServicesProtectedRoutesAnswer404() throws IOException {
    shop.serve("web", "a.test:8000,*.b.test:8000");
    shop.serve("api", "a.test/admin/api:8000", "open=a.test/admin/api");
    shop.serve("admin", "a.test/admin:8000,admin.b.test:8000", "basic-auth=users");
    shop.remove("admin");
    start();

    assertStatus(200, "/", "/administrator", "/admin/api");
    assertStatus(404, "/admin", "/admin/x", "//ADMIN/", "/%61dmin", "/x/../admin");
    assertStatus(400, "/admin/../x", "/admin;x");
    assertEquals("404", get("admin.b.test/x", "-o/dev/null", "-w%{http_code}"));
    assertEquals("200", get("www.b.test/admin", "-o/dev/null", "-w%{http_code}"));
  }

  @Test
  void rejectedAndAcceptedLoginsGetTheRoutesHeadersOnce() throws IOException {
    shop.rotate("ann:" + HASH + "\n");
    shop.serve("web", "a.test:8000", "basic-auth=users", "header.X-Frame-Options=DENY");
    start();

    for (String login : List.of("ann:wrong", "ann:secret")) {
      String response = get("a.test/", "-i", "-u", login);
      assertEquals(
          List.of("x-frame-options: DENY"),
          response.lines().filter(line -> line.startsWith("x-frame-options")).toList(),
          response);
    }
  }

  @Test
  void optionsChangeRequestsAndResponses() throws IOException {
    shop.serve(
        "web",
        "a.test:8000,www.a.test:8000,a.test/api:8000,a.test/h2c:8000,a.test/tls:8443",
        "redirect=https://a.test/",
        "compress=true",
        "strip-prefix@a.test/api=true",
        "header.x-frame-options=\"DENY\"",
        "header.X-Powered-By=",
        "protocol@a.test/h2c=h2c",
        "protocol@a.test/tls=https");
    start();

    assertEquals(
        "https://a.test/x?y={env.HOME}",
        get("www.a.test/x?y={env.HOME}", "-w", "%header{location}"));
    assertEquals("http HTTP/1.1 /x%2Fy?z /api", get("a.test/API/x%2Fy?z"));
    assertEquals("http HTTP/1.1 / /api", get("a.test/api"));
    assertEquals("http HTTP/1.1 /%2Fx /api", get("a.test/api%2Fx"));
    assertEquals(
        "gzip \"DENY\"",
        get(
            "a.test/" + "x".repeat(1000),
            "-HAccept-Encoding: gzip",
            "-o/dev/null",
            "-w%header{content-encoding} %header{x-frame-options} %header{x-powered-by}"));
    assertEquals("http HTTP/2.0 /h2c", get("a.test/h2c"));
    assertEquals("https HTTP/2.0 /tls", get("a.test/tls"));
  }

  @Test
  void accessLogHasOnlyItsRoutesAndNoCredentials() throws IOException {
    shop.serve("web", "a.test:8000,b.test:8000");
    shop.serve("api", "a.test/api:8000", "access-log=true", "basic-auth=users");
    start();

    get("a.test/");
    get("b.test/");
    get(
        "a.test/api/x?key=hidden",
        "-uann:secret",
        "-HX-Key: hidden",
        "-HHost: A.test:443",
        "-A{env." + CaddyPasswords.variable(HASH) + "}");
    get(
        "a.test/",
        "--http1.1",
        "--request-target",
        "https://ann:hidden@a.test/api/" + "x".repeat(20_000));

    BufferedReader log = caddy.log();
    String api = shop.cluster.snapshot().serviceNamed("shop_api").orElseThrow().id().value();
    for (String expected : List.of("\"user_id\":\"ann\"", "\"status\":401")) {
      String line =
          log.lines().filter(one -> one.contains(AccessLogLine.LOGGER)).findFirst().orElseThrow();
      assertEquals(
          Optional.of(api),
          AccessLogLine.serviceId(
              LogMessage.newBuilder().setData(ByteString.copyFromUtf8(line)).build()),
          line);
      assertTrue(line.contains(expected) && line.contains("\"uri\":\"/api/x"), line);
      assertFalse(line.contains("hidden") || line.contains(HASH) || line.length() > 2000, line);
    }
  }

  @Test
  void onlyATrustedProxyNamesTheClientOrAvoidsTheRedirect() throws IOException {
    ProxySettings.Builder front =
        ProxySettings.newBuilder()
            .addTrustedProxies("127.0.0.2")
            .addTrustedProxies("10.0.0.0/8")
            .setProxyProtocol(true)
            .setHealthPath("/up");
    shop.cluster.accept(
        ProxyControl.configure(UpdateProxyRequest.newBuilder().setSettings(front).build()));
    shop.serve("web", "a.test:8000,a.test/office:8000", "allow@a.test/office=192.0.2.7,10.0.1.77");
    start();

    String secure = "-HX-Forwarded-Proto: https";
    for (String trusted : List.of("127.0.0.2", "250.0.1.9")) {
      assertEquals(
          "200", status("/office", "--interface", trusted, "-HX-Forwarded-For: 192.0.2.7"));
      assertEquals(
          "403",
          status("/office", "--interface", trusted, "-HX-Forwarded-For: 192.0.2.7, 192.0.2.8"));
      assertEquals("http HTTP/1.1 /x", get("http://a.test/x", "--interface", trusted, secure));
      assertEquals("308", get("http://a.test/x", "--interface", trusted, "-w%{http_code}"));
      assertEquals("200", status("/", "--interface", trusted, "--haproxy-protocol"));
      assertEquals("200", officeStatusWithProxyHeader(trusted, "192.0.2.7"));
      assertEquals("200", officeStatusWithProxyHeader(trusted, "10.0.1.77"));
      assertEquals("403", officeStatusWithProxyHeader(trusted, "192.0.2.8"));
    }
    for (String untrusted : List.of("127.0.0.3", "10.0.1.9", "10.0.0.2")) {
      assertNotEquals("200", officeStatusWithProxyHeader(untrusted, "192.0.2.7"));
      assertEquals(
          "403", status("/office", "--interface", untrusted, "-HX-Forwarded-For: 192.0.2.7"));
    }
    assertEquals("308", get("http://a.test/x", secure, "-w%{http_code}"));
    assertEquals("200", get("http://a.test/up", "-w%{http_code}"));
    assertEquals("200", get("127.0.0.1/up", "-w%{http_code}"));
    assertEquals("http HTTP/1.1 /up", get("a.test/up"));
  }

  @Test
  void onlyPreflightsPassWithoutAPassword() throws IOException {
    shop.serve(
        "web", "a.test:8000,a.test/api:8000", "basic-auth=users", "cors-preflight@a.test/api=true");
    start();

    String[] preflight = {
      "-XOPTIONS", "-HOrigin: https://b.test", "-HAccess-Control-Request-Method: PUT"
    };
    assertEquals("200", status("/api", preflight));
    assertEquals("401", status("/", preflight));
    assertEquals("401", status("/api", "-XOPTIONS"));
    assertEquals("401", status("/api", preflight[1], preflight[2]));
    assertEquals("200", status("/api", "-uann:secret"));
  }

  @Test
  void exactNameWinsOverAWildcardAlsoWithATrailingDot() throws IOException {
    shop.serve("tenants", "*.a.test:8001");
    shop.serve("web", "www.a.test/app:8000", "basic-auth=users");
    start();

    assertEquals("ann.a.test", get("ann.a.test/"));
    assertEquals("ann.a.test", get("ann.a.test/", "-HHost: ann.a.test.:443"));
    for (String host : List.of("www.a.test", "www.a.test.")) {
      assertEquals("401", get(host + "/app", "-w%{http_code}"), host);
      assertEquals("404", get(host + "/", "-w%{http_code}"), host);
    }
  }

  @Test
  void scopedStripPrefixStripsThePathThatItsLabelNames() throws IOException {
    shop.serve(
        "web",
        "a.test/api:8000,a.test/api/admin:8000",
        "strip-prefix@a.test/api=true",
        "basic-auth@a.test/api/admin=users");
    start();

    assertEquals("http HTTP/1.1 /admin/x /api", get("a.test/api/admin/x", "-uann:secret"));
  }

  /** No daemon answers here, so each request takes the fallback. */
  @Test
  void virtualIpReachesAnOutdatedVersionInItsOwnWay() throws IOException {
    shop.serve(
        shop.version(
            1, false, "a.test/api:8000", "basic-auth=users", "strip-prefix=true", "protocol=h2c"));
    shop.serve(shop.version(2, true, "a.test/api:9000", "sticky=true", "compress=true"));
    start();

    assertEquals("401", status("/api/x"));
    assertEquals("http HTTP/2.0 /x /api", get("a.test/api/x", "-uann:secret", "-dbody"));
  }

  @Test
  void sessionStaysOnANewTaskAlsoAfterALostLookup() throws IOException {
    shop.serve("web", "a.test:8002", "sticky=true");
    start();
    String script =
        """
        import http.client, http.server, socket, ssl, threading, time
        class Site(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200)
                self.send_header("Task", self.connection.getsockname()[0])
                self.end_headers()
            def log_message(self, *unused):
                pass
        tasks, new_tasks, lost = [7], [], []
        def resolve(server):
            while True:
                query, sender = server.recvfrom(512)
                if lost:
                    lost.pop()
                    continue
                question = query[12:query.index(0, 12) + 5]
                found = tasks + (new_tasks if question.startswith(b"\\3all") else [])
                records = [bytes([192, 12, 0, 1, 0, 1, 0, 0, 0, 1, 0, 4, 10, 9, 9, task]) for task in found]
                server.sendto(query[:2] + bytes([133, 128, 0, 1, 0, len(found), 0, 0, 0, 0]) + question + b"".join(records), sender)
        dns = socket.socket(type=socket.SOCK_DGRAM)
        dns.bind(("127.0.0.13", 53))
        threading.Thread(target=resolve, args=[dns], daemon=True).start()
        threading.Thread(target=http.server.ThreadingHTTPServer(("", 8002), Site).serve_forever, daemon=True).start()
        def get(cookie=""):
            time.sleep(0.3) # until the cached answer has expired
            proxy = http.client.HTTPSConnection("127.0.0.1", timeout=30, context=ssl._create_unverified_context())
            proxy.request("GET", "/", headers={"Host": "a.test", "Cookie": cookie})
            response = proxy.getresponse()
            print(response.headers["Task"], end=" ")
            return response
        session = get().headers["Set-Cookie"].split(";")[0]
        tasks, new_tasks = [8], [7]
        get()
        get(session)
        lost.append(True)
        get(session)
        """;

    assertEquals("10.9.9.7 10.9.9.8 10.9.9.7 10.9.9.7", caddy.run("python3", "-c", script));
  }

  @Test
  void compressionKeepsEventStreamsAndValidatorsWorking() throws IOException {
    shop.serve("web", "a.test:8002", "compress=true");
    start();
    String script =
        """
        import http.client, http.server, ssl, threading
        class Site(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(304 if self.headers["If-None-Match"] == '"1"' else 200)
                self.send_header("Content-Type", "text/" + self.path[1:])
                self.send_header("ETag", '"1"')
                self.end_headers()
                if self.path == "/event-stream":
                    threading.Event().wait()
                self.wfile.write(b"x" * 2000)
            def log_message(self, *unused):
                pass
        threading.Thread(target=http.server.ThreadingHTTPServer(("", 8002), Site).serve_forever, daemon=True).start()
        def get(path, tag=""):
            proxy = http.client.HTTPSConnection("127.0.0.1", timeout=30, context=ssl._create_unverified_context())
            proxy.request("GET", path, headers={"Host": "a.test", "Accept-Encoding": "gzip", "If-None-Match": tag})
            return proxy.getresponse()
        page = get("/plain")
        print(page.headers["Content-Encoding"], get("/plain", page.headers["ETag"]).status, get("/event-stream").status)
        """;

    assertEquals("gzip 304 200", caddy.run("python3", "-c", script));
  }

  private String officeStatusWithProxyHeader(String from, String client) throws IOException {
    String script =
        """
        import socket, ssl, sys
        plain = socket.create_connection(("127.0.0.1", 443), 30, (sys.argv[1], 0))
        plain.send(f"PROXY TCP4 {sys.argv[2]} 192.0.2.1 1000 443\\r\\n".encode())
        tls = ssl._create_unverified_context().wrap_socket(plain, server_hostname="a.test")
        tls.send(b"GET /office HTTP/1.0\\r\\nHost: a.test\\r\\n\\r\\n")
        print(tls.recv(100).split()[1].decode())
        """;
    return caddy.run("python3", "-c", script, from, client);
  }

  private void start() throws IOException {
    caddy.start(
        shop,
        BACKEND,
        APP,
        BACKEND.replace("8000\"],", "8443\"], \"tls_connection_policies\": [{}],"));
  }

  private void assertStatus(int expected, String... paths) throws IOException {
    for (String path : paths) {
      assertEquals(String.valueOf(expected), status(path), path);
    }
  }

  private String status(String path, String... flags) throws IOException {
    return get(
        "a.test" + path,
        Stream.concat(Stream.of("-o/dev/null", "-w%{http_code}"), Stream.of(flags))
            .toArray(String[]::new));
  }

  private String get(String url, String... flags) throws IOException {
    return caddy.get(url, flags);
  }
}
