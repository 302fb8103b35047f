package com.example.billing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.swarm.core.health.HealthReport;
import dev.swarm.node.SwarmNode;
import dev.swarm.worker.api.SwarmException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;

/** HTTP endpoints for the platform that deploys and monitors the copies. */
final class Probes {
  private Probes() {}

  static void serve(SwarmNode node, InetSocketAddress address) throws IOException {
    HttpServer server = HttpServer.create(address, 0);
    server.createContext("/ready", exchange -> ready(node, exchange));
    server.createContext("/health", exchange -> health(node, exchange));
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.start();
  }

  /** A rolling deploy must wait for this probe before it stops the next copy. */
  private static void ready(SwarmNode node, HttpExchange exchange) throws IOException {
    respond(exchange, node.isReady(), "swarm " + node.clusterId().orElse("unknown"));
  }

  /** Reports the health of the whole swarm, which only the peers know. */
  private static void health(SwarmNode node, HttpExchange exchange) throws IOException {
    try {
      HealthReport health = node.health();
      String text = health.quorum().managers() + " managers, problems: " + health.problems();
      respond(exchange, health.status() == HealthReport.Status.HEALTHY, text);
    } catch (SwarmException e) {
      respond(exchange, false, e.getMessage());
    }
  }

  private static void respond(HttpExchange exchange, boolean ok, String text) throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(UTF_8);
      exchange.sendResponseHeaders(ok ? 200 : 503, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
