package dev.swarm.cli.e2e.lab;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** Receives heartbeats, and alerts in Alertmanager's webhook format, on loopback. */
public final class WebhookReceiver implements AutoCloseable {
  public static final String SECRET = "webhook-token";

  private final HttpServer server;
  private final Map<String, JsonNode> received = new ConcurrentHashMap<>();

  public WebhookReceiver() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/" + SECRET, this::receive);
    server.start();
  }

  private void receive(HttpExchange exchange) throws IOException {
    JsonNode body = new ObjectMapper().readTree(exchange.getRequestBody().readAllBytes());
    if (exchange.getRequestMethod().equals("GET")) {
      received.put("heartbeat", body);
    }
    for (JsonNode alert : body.path("alerts")) {
      received.put(
          String.join(
              " ",
              alert.path("status").asText(),
              alert.at("/labels/alertname").asText(),
              alert.at("/labels/object").asText()),
          alert);
    }
    exchange.sendResponseHeaders(204, -1);
    exchange.close();
  }

  public String url(String path) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + SECRET + "/" + path;
  }

  /** Waits for {@code heartbeat}, or for an alert such as {@code firing SwarmNodeDown node/a}. */
  public JsonNode await(String what) {
    Poller.await(
        "the receiver gets: " + what, Duration.ofMinutes(3), () -> received.containsKey(what));
    return Objects.requireNonNull(received.get(what));
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
