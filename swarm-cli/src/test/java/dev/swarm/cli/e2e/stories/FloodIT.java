package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.hostile.TrafficFloodGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests that three managers keep serving, and log little, while an unauthenticated client floods
 * the leader in several ways.
 */
@NeedsHosts
@FullSuiteOnly
final class FloodIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final List<String> KINDS =
      List.of("CONNECTIONS", "HANDSHAKES", "RESETS", "SETTINGS", "NOISE", "STREAMS");
  private static final int FLOOD_SECONDS = 6;
  private static final int REQUESTS = 40;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** The maximum growth of the leader's daemon log during one flood. */
  private static final long LOG_BYTES_MAX = 64 << 10;

  private int written;

  @Test
  void managersKeepServingAndLimitTheirLogsUnderAFlood() throws Exception {
    try (TestEnvironment testEnvironment = TestEnvironment.open("flood")) {
      List<Host> managers =
          List.of(
              testEnvironment.host("manager0"),
              testEnvironment.host("manager1"),
              testEnvironment.host("manager2"));
      Host stranger = testEnvironment.host("stranger");
      Host leader = managers.getFirst();
      for (Host manager : managers) {
        manager.daemon().start("--engine", "none");
      }
      leader.swarm("init", "--advertise-addr", leader.address()).ok();
      String token = leader.swarm("join-token", "-q", "manager").line();
      for (Host manager : managers.subList(1, 3)) {
        // On a busy machine the join continues in the background.
        manager.swarm("join", "--token", token, leader.address() + ":2377");
      }
      awaitManagers(leader);
      try (ApiClient follower = new ApiClient(Endpoint.parse(managers.get(1).daemon().url()))) {
        for (String kind : KINDS) {
          testEnvironment.journal().step(kind.toLowerCase(Locale.ROOT));
          long log = logBytes(leader);
          flood(stranger, leader, kind, follower);
          long grown = logBytes(leader) - log;
          assertTrue(grown <= LOG_BYTES_MAX, kind + " cost " + grown + " bytes of log");
          awaitManagers(leader);
        }
        testEnvironment.journal().step("quiet again");
        readAndWrite(follower);
      }
    }
  }

  private void flood(Host stranger, Host leader, String kind, ApiClient follower) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
    Path log = stranger.log("flood-" + kind);
    Process flood =
        stranger.start(
            List.of(
                "nice",
                "-n",
                "19",
                java,
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                TrafficFloodGenerator.class.getName(),
                kind,
                leader.address(),
                Integer.toString(FLOOD_SECONDS)),
            Map.of(),
            log);
    Poller.await("the flood has begun", LIMIT, () -> Files.readString(log).contains("begun"));
    readAndWrite(follower);
    assertTrue(flood.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS), "the flood ends by itself");
  }

  private void readAndWrite(ApiClient follower) throws IOException {
    for (int i = 0; i < REQUESTS; i++) {
      awaitSuccess(() -> follower.get(RequestTarget.of("nodes")));
      awaitSuccess(() ->
          follower.post(
              RequestTarget.of("configs", "create"),
              JSON.createObjectNode().put("Name", "c" + written++).put("Data", "eA==")));
    }
  }

  private interface ApiRequest {
    Object ask() throws IOException;
  }

  /** Repeats a request that is rejected, as it is during an election. */
  private static void awaitSuccess(ApiRequest apiRequest) throws IOException {
    long start = System.nanoTime();
    while (true) {
      try {
        apiRequest.ask();
        return;
      } catch (DaemonErrorException refused) {
        if (System.nanoTime() - start > LIMIT.toNanos()) {
          throw refused;
        }
      }
    }
  }

  private static void awaitManagers(Host asked) {
    Poller.await(
        "three managers",
        LIMIT,
        () -> statuses(asked).equals(List.of("Leader", "Reachable", "Reachable")));
  }

  private static List<String> statuses(Host asked) {
    return asked
        .daemon()
        .docker("node", "ls", "--format", "{{.ManagerStatus}}")
        .ok()
        .lines()
        .filter(line -> !line.isEmpty())
        .sorted()
        .toList();
  }

  private static long logBytes(Host manager) throws IOException {
    return Files.size(manager.log("swarm"));
  }
}
