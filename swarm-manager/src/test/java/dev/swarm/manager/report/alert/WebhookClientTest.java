package dev.swarm.manager.report.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.swarm.core.report.alert.AlertDelivery;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.manager.rpc.outbound.HttpEnvironment;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.ReceiverSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebhookClientTest {
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;

  /** The path is the status to answer with. No body ever ends, and status 0 is never sent. */
  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          requests.add(
              exchange.getRequestMethod()
                  + " "
                  + exchange.getRequestHeaders().getFirst("Authorization"));
          int status = Integer.parseInt(exchange.getRequestURI().getPath().substring(1));
          if (status > 0) {
            exchange.getResponseHeaders().set("Location", "/200");
            exchange.getResponseHeaders().set("Retry-After", "120");
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().flush();
          }
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private AlertDelivery.Response send(ReceiverSpec.Format format, int status, Duration timeout) {
    String url = "http://me:secret@127.0.0.1:" + server.getAddress().getPort() + "/" + status;
    ReceiverSpec spec = ReceiverSpec.newBuilder().setUrl(url).setFormat(format).build();
    return new WebhookClient(Map.of(), timeout, new VirtualTime())
        .send(new AlertMessage(spec, List.of(), AlertOutbox.getDefaultInstance(), "c1", "m1"));
  }

  @ParameterizedTest
  @CsvSource({
    "TEXT, 200, POST, ''",
    "HEARTBEAT, 200, GET, ''",
    "SLACK, 307, POST, HTTP status 307",
    "SLACK, 429, POST, HTTP status 429"
  })
  void statusAloneDecidesTheOutcome(
      ReceiverSpec.Format format, int status, String method, String failure) {
    assertEquals(failure, send(format, status, Duration.ofMinutes(1)).failure());
    assertEquals(List.of(method + " Basic bWU6c2VjcmV0"), requests);
  }

  @Test
  void unresponsiveReceiverTimesOut() {
    assertTrue(
        send(ReceiverSpec.Format.TEXT, 0, Duration.ofMillis(100))
            .failure()
            .startsWith("no response"));
  }

  @ParameterizedTest
  @CsvSource({
    "https://chat.example, true",
    "https://a.inside.example, false",
    "https://notinside.example, true",
    "https://localhost, false",
    "https://[::1]:8443, false",
    "https://10.1.2.3, false",
    "https://11.1.2.3, true",
    "https://[fd00::5], false",
    "https://ports.example, false",
    "https://ports.example:8443, true",
    "https://192.168.0.9:9093, false",
    "https://192.168.0.9, true",
    "https://[2001:db8::1]:81, false",
    "https://[2001:db8::1], true",
    "http://chat.example, false"
  })
  void proxyVariablesApply(String url, boolean proxied) {
    var host =
        new HttpEnvironment(
            Map.of(
                "https_proxy",
                "127.0.0.1:3128",
                "NO_PROXY",
                "x, .inside.example,10.0.0.0/8"
                    + " fd00::/8,ports.example:443,192.168.0.9:9093,[2001:db8::1]:81"));
    assertEquals(proxied, host.proxy(URI.create(url)).isPresent());
  }

  @Test
  void retryAfterIsReadAsSecondsOrAsADate() {
    assertEquals(
        Duration.ofMinutes(2),
        send(ReceiverSpec.Format.TEXT, 429, Duration.ofMinutes(1)).retryAfter());
    assertEquals(
        Duration.ofMinutes(5),
        WebhookClient.retryAfter("Thu, 01 Jan 1970 00:05:00 GMT", Instant.EPOCH));
    assertEquals(Duration.ZERO, WebhookClient.retryAfter("soon", Instant.EPOCH));
  }
}
