package dev.swarm.cli.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A webhook on loopback that accepts and keeps every request. */
final class MockAlertReceiver implements AutoCloseable {
  /** The receivers' URLs are in the recorded data. */
  private static final int PORT = 23777;

  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final HttpServer server;

  record Request(String path, String body) {}

  MockAlertReceiver() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), PORT), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            requests.add(new Request(exchange.getRequestURI().getPath(), body));
            exchange.sendResponseHeaders(200, -1);
          }
        });
    server.start();
  }

  List<Request> requests() {
    return List.copyOf(requests);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
