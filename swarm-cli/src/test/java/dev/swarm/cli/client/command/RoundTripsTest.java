package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.connection.TlsTestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts how often a command waits for a remote daemon, including the ping of its connection. */
final class RoundTripsTest {
  @TempDir Path folder;

  private static String service(String name) {
    return "{'ID':'%1$s','Spec':{'Name':'app_%1$s'}}".formatted(name);
  }

  private static String task(String service) {
    return "{'ID':'t%1$s','ServiceID':'%1$s','NodeID':'n%1$s','Slot':1}".formatted(service);
  }

  private static String respond(String request) {
    String deploy = "{'Deployment':{'Stack':'app'},'Progress':{'State':'done'}}";
    return FakeDaemon.ok(
        switch (request.replaceFirst("\\?.*", "")) {
          case "GET /swarm" -> "{'FeatureLevel':11}";
          case "GET /nodes" -> "[]";
          case "GET /services" -> "[" + service("a") + "," + service("b") + "]";
          case "GET /tasks" -> "[" + task("a") + "," + task("b") + "]";
          case "GET /stacks/app/logs" -> "";
          case "POST /stacks/app/deploy" -> "{'Status':" + deploy + "}";
          case "GET /stacks/app/deploy" -> deploy;
          default -> "{}";
        });
  }

  @ParameterizedTest
  @CsvSource({
    "2, service ls",
    "3, task ls",
    "3, stack ps app",
    "3, stack deploy --resolve-image=never -c FILE app",
    "2, compose ls",
    "3, compose -f FILE ps",
    "2, compose -f FILE ps --services",
    "4, compose -f FILE logs",
    "3, compose -f FILE up --pull=never --dry-run",
    // Four of these store the records of the checkout and the volumes, which this daemon never has.
    "9, compose -f FILE up --pull=never --wait",
  })
  void commandNeedsThisManyRoundTrips(int expected, String command) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("compose.yaml"),
            "{name: app, services: {a: {image: a}, b: {image: b}}}");
    AtomicInteger batches = new AtomicInteger();
    try (TlsTestServer server =
        new TlsTestServer((request, socket) -> {
          // Pipelined requests arrive in one TLS record.
          if (socket.getInputStream().available() == 0) {
            batches.incrementAndGet();
          }
          return TlsTestServer.reply(socket, respond(request));
        })) {
      Path credential =
          Files.writeString(folder.resolve("credential"), TlsTestServer.credential(server));

      CommandRunner.Outcome outcome =
          new CommandRunner(folder, _ -> "")
              .withEnvironment(Map.of("SWARM_CREDENTIAL", credential.toString()))
              .run(command.replace("FILE", file.toString()).split(" "));

      assertEquals(0, outcome.code(), outcome.err());
      int pings = Collections.frequency(server.requests, "GET /_ping");
      assertEquals(expected, batches.get() + pings, server.requests::toString);
      assertEquals(1, server.connections.size());
    }
  }
}
