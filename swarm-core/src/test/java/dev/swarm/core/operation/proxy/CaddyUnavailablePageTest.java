package dev.swarm.core.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.network.dns.BackendNames;
import dev.swarm.core.network.dns.ProxyRequest;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.UpdateProxyRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests with the real Caddy what the visitors of an unavailable site get, and what it reports. */
@Tag("root")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CaddyUnavailablePageTest {
  private static final String APP =
      """
      {"listen": [":8001"], "automatic_https": {"disable": true},
       "routes": [{"handle": [{"handler": "static_response", "body": "app {http.request.body}"}]}]}
      """;

  /** A daemon that knows no task. The arguments are its address, a name, and that name's answer. */
  private static final String DNS =
      """
      import socket, sys
      server = socket.socket(type=socket.SOCK_DGRAM)
      server.bind((sys.argv[1], 53))
      known = b"".join(bytes([len(label)]) + label.encode() for label in sys.argv[2].split("."))
      print(flush=True)
      while True:
          query, client = server.recvfrom(512)
          name = query[12:query.index(0, 12) + 1]
          address = socket.inet_aton(sys.argv[3] if name == known else "255.255.255.255")
          header = query[:2] + bytes.fromhex("81800001000100000000")
          record = bytes.fromhex("00010001c00c00010001000000010004")
          server.sendto(header + name + record + address, client)
      """;

  private static final String PRINT_DATAGRAMS =
      """
      import socket, sys
      server = socket.socket(type=socket.SOCK_DGRAM)
      server.bind((sys.argv[1], int(sys.argv[2])))
      print(flush=True)
      while True:
          print(server.recv(65536).decode(), end="", flush=True)
      """;

  private final RouteOptionFixture shop = new RouteOptionFixture();
  private final Path directory;
  private final RealCaddy caddy;

  CaddyUnavailablePageTest(@TempDir Path directory) {
    this.directory = directory;
    caddy = new RealCaddy(directory);
  }

  @BeforeEach
  void needsPrograms() throws IOException {
    RealCaddy.assumePrograms("caddy curl openssl ip python3");
  }

  @AfterEach
  void stop() {
    caddy.stop();
  }

  private BufferedReader python(String script, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("python3", "-c", script));
    command.add(BackendNames.SERVER.toString());
    command.addAll(List.of(arguments));
    var output = caddy.spawn(command.toArray(String[]::new)).inputReader(StandardCharsets.UTF_8);
    assertEquals("", output.readLine());
    return output;
  }

  private void answerThatIsStopped(String service) throws IOException {
    String address = shop.service(service).endpoint().getVirtualIps(0).getAddr();
    python(
        DNS,
        BackendNames.ifStopped(address.replaceFirst("/.*", "")),
        BackendNames.STOPPED.toString());
  }

  private String page(String url, String... flags) throws IOException {
    List<String> all = new ArrayList<>(List.of(flags));
    all.add("-i");
    String response = caddy.get(url, all.toArray(String[]::new));
    assertTrue(response.startsWith("HTTP/2 503"), response);
    assertTrue(response.contains("cache-control: no-store"), response);
    return response.replaceFirst("(?s).*<p [^>]*>(.*)</p>", "$1");
  }

  @Test
  void stoppedServiceGetsThePageAndAnyOtherTheWait() throws IOException {
    shop.serve("web", "a.test:8002");
    shop.serve("blog", "b.test:8003");
    caddy.start(shop);
    answerThatIsStopped("web");

    // The second request follows a failed one, which Caddy remembers.
    assertEquals("This site is not available at the moment.", page("a.test/"));
    assertEquals("This site is not available at the moment.", page("a.test/", "-dbody"));

    Process waiting = caddy.curl("b.test/", "-dbody");
    assertEquals("000", caddy.get("b.test/", "-m1", "-w%{http_code}"));
    caddy.spawn(
        "env",
        "HOME=" + directory,
        "caddy",
        "respond",
        "--listen=:8003",
        "back {http.request.body}");
    assertEquals("back body", RealCaddy.output(waiting));
  }

  @Test
  void replacedProxySendsTheVisitorOfANewSiteToAnotherConnection() throws IOException {
    shop.serve("web", "a.test:8001");
    caddy.start(shop, APP);
    String format = "-w%{http_code} %header{location} %header{connection}";
    assertEquals("404  close", caddy.get("b.test/x?y", "--http1.1", format));

    caddy.beginShutdown();
    String response;
    do {
      response = caddy.get("b.test/x?y", "--http1.1", format);
    } while (response.startsWith("404"));

    assertEquals("307 https://b.test/x?y close", response);
    assertEquals("app body", caddy.get("a.test/", "-dbody"));
  }

  @Test
  void stoppedAuthServiceAdmitsNobody() throws IOException {
    shop.serve("auth", "b.test:9091");
    shop.serve("web", "a.test:8001", "forward-auth=auth:9091/verify");
    caddy.start(shop, APP);
    answerThatIsStopped("auth");

    assertEquals("This site is not available at the moment.", page("a.test/"));
  }

  @Test
  void stoppedServiceWithTwoVersionsGetsThePage() throws IOException {
    shop.serve("web", "a.test:8002");
    shop.serve(shop.version(2, true, "a.test:8003"));
    caddy.start(shop);
    answerThatIsStopped("web");

    assertTrue(shop.config().contains(".except."), "the versions have different ports");
    assertEquals("This site is not available at the moment.", page("a.test/"));
  }

  @Test
  void messageStaysTextAndCoversOnlyItsDomain() throws IOException {
    Path file = Files.writeString(directory.resolve("private"), "private key");
    String message =
        "{env.HOME} \\{env.HOME\\} {file.%s} {http.request.host}\n<script>\"a\" &amp; 'é' $1 %%s\\"
            .formatted(file);
    shop.serve("web", "a.test:8001,a.test/api:8001,b.test:8001");
    shop.maintain("a.test", message);
    caddy.start(shop, APP);

    String html = page("a.test/api/x", "-dbody");
    assertFalse(html.contains("<"), html);
    assertEquals(
        message,
        caddy.run(
            "python3",
            "-Xutf8",
            "-c",
            "import html; print(html.unescape(open('%s').read()))"
                .formatted(Files.writeString(directory.resolve("page"), html))));
    assertEquals(html, page("a.test./"));
    assertEquals("app body", caddy.get("b.test/", "-dbody"));
    assertEquals("token.print", caddy.get("a.test/.well-known/acme-challenge/token"));
  }

  @Test
  void requestsAreReportedByTheirRoutesDomain() throws IOException {
    shop.serve("web", "a.test:8001", "access-log=true");
    shop.serve("blog", "b.test:8001");
    shop.maintain("b.test", "");
    var metrics = ProxySettings.newBuilder().setMetrics(true);
    shop.cluster.accept(
        ProxyControl.configure(UpdateProxyRequest.newBuilder().setSettings(metrics).build()));
    shop.settle();
    caddy.start(shop, APP);
    assertEquals("app", caddy.get("a.test/without-a-daemon"));
    BufferedReader reports = python(PRINT_DATAGRAMS, String.valueOf(ProxyRequest.PORT));

    caddy.get("a.test/", "-HHost: invented.test");
    caddy.get("a.test/?secret", "-HHost: A.test.:1234", "-Asecret");
    caddy.get("b.test/");

    List<String> seen = new ArrayList<>();
    while (!seen.contains("b.test 503")) {
      String line = reports.readLine();
      assertFalse(line.contains("secret"), line);
      byte[] datagram = line.getBytes(StandardCharsets.UTF_8);
      ProxyRequest.parse(datagram, datagram.length)
          .filter(request -> request.duration().compareTo(Duration.ofNanos(1000)) > 0)
          .ifPresent(request -> seen.add(request.domain() + " " + request.status()));
    }
    assertEquals(List.of("a.test 200", "b.test 503"), seen);
    String logged =
        caddy
            .log()
            .lines()
            .filter(line -> line.contains("http.log.access"))
            .findFirst()
            .orElseThrow();
    assertTrue(logged.contains("/without-a-daemon") && !logged.contains("\"domain\""), logged);
  }
}
