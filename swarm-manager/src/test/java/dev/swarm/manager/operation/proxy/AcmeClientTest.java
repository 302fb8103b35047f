package dev.swarm.manager.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.manager.rpc.outbound.HttpEnvironment;
import dev.swarm.v1.ProxyPlan;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AcmeClientTest {
  @Test
  void orderGoesThroughTheHostsProxy() throws Exception {
    SecureRandom random = new SecureRandom();
    ProxyPlan.Builder plan = ProxyPlan.newBuilder().setAccount(AcmeClient.newAccount(random));
    plan.getSettingsBuilder().setAcmeDirectory("https://ca.invalid/directory");
    try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      FutureTask<String> request = new FutureTask<>(() -> readOneLineAndClose(proxy));
      new Thread(request).start();
      var host = new HttpEnvironment(Map.of("HTTPS_PROXY", "127.0.0.1:" + proxy.getLocalPort()));
      assertThrows(
          IOException.class,
          () ->
              AcmeClient.order(
                  plan.build(), "shop.test", Optional.empty(), host, random, new VirtualTime()));
      assertEquals("CONNECT ca.invalid:443 HTTP/1.1", request.get(1, TimeUnit.MINUTES));
    }
  }

  @Test
  void renewalWindowComesFromACaThatOffersIt() throws Exception {
    X509Certificate certificate;
    try (InputStream pem = Objects.requireNonNull(getClass().getResourceAsStream("ordered.pem"))) {
      certificate = SiteCertificate.leafOf(pem.readAllBytes()).orElseThrow();
    }
    HttpServer ca =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    String url = "http://127.0.0.1:" + ca.getAddress().getPort();
    answer(ca, "/old", "{}");
    answer(ca, "/new", "{\"renewalInfo\": \"" + url + "/ari\"}");
    // The certificate's ID and the response are the examples of RFC 9773.
    answer(
        ca,
        "/ari/aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE",
        """
        {"suggestedWindow": {"start": "2025-01-02T04:00:00Z", "end": "2025-01-03T04:00:00Z"}}
        """);
    ca.start();
    try {
      assertEquals(Optional.empty(), renewalWindow(url + "/old", certificate));
      ProxyHost.RenewalWindow window = renewalWindow(url + "/new", certificate).orElseThrow();
      assertEquals(Instant.parse("2025-01-02T04:00:00Z"), window.start());
      assertEquals(Instant.parse("2025-01-03T04:00:00Z"), window.end());
      assertTrue(window.askAgain().isPresent());
    } finally {
      ca.stop(0);
    }
  }

  private static Optional<ProxyHost.RenewalWindow> renewalWindow(
      String directory, X509Certificate certificate) throws IOException {
    ProxyPlan.Builder plan =
        ProxyPlan.newBuilder().setAccount(AcmeClient.newAccount(new SecureRandom()));
    plan.getSettingsBuilder().setAcmeDirectory(directory);
    return AcmeClient.renewalWindow(plan.build(), certificate, new HttpEnvironment(Map.of()));
  }

  private static void answer(HttpServer server, String path, String json) {
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.getResponseHeaders().add("Retry-After", "21600");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(json.getBytes(StandardCharsets.UTF_8));
          }
        });
  }

  private static String readOneLineAndClose(ServerSocket server) throws IOException {
    try (Socket client = server.accept();
        server) {
      return new BufferedReader(
              new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII))
          .readLine();
    }
  }
}
