package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.hostile.TrafficFloodGenerator;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.Endpoint;
import dev.swarm.cli.http.RequestTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests that three managers keep serving, and log little, while an unauthenticated client floods
 * the leader in several ways. Reports a follower's API latency with and without the flood; the
 * flooding process shares the same CPUs.
 */
@NeedsHosts
final class FloodIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final List<String> KINDS =
      List.of("CONNECTIONS", "HANDSHAKES", "RESETS", "SETTINGS", "NOISE", "STREAMS");
  private static final int FLOOD_SECONDS = 6;
  private static final int SAMPLES = 40;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** The target maximum ratio of latency under a flood to idle latency. */
  private static final int RATIO = 2;

  /** The maximum growth of the leader's daemon log during one flood. */
  private static final long LOG_BYTES_MAX = 64 << 10;

  /** API latencies at a follower: the median read, the median write and the slowest write. */
  private record Latencies(Duration answer, Duration write, Duration worstWrite) {}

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
        testEnvironment.journal().step("quiet");
        measure(follower); // JIT warm-up
        Latencies quiet = measure(follower);
        testEnvironment
            .journal()
            .measurement("quiet, an answer of the leader", quiet.answer(), quiet.answer());
        testEnvironment.journal().measurement("quiet, a write", quiet.write(), quiet.write());
        for (String kind : KINDS) {
          testEnvironment.journal().step(kind.toLowerCase(Locale.ROOT));
          long log = logBytes(leader);
          Latencies flooded = flooded(stranger, leader, kind, follower);
          figures(testEnvironment.journal(), kind.toLowerCase(Locale.ROOT), quiet, flooded);
          long grown = logBytes(leader) - log;
          assertTrue(grown <= LOG_BYTES_MAX, kind + " cost " + grown + " bytes of log");
          awaitManagers(leader);
        }
        testEnvironment.journal().step("quiet again");
        Latencies after = measure(follower);
        figures(testEnvironment.journal(), "afterwards", quiet, after);
      }
    }
  }

  private static void figures(
      ScenarioLog scenarioLog, String when, Latencies quiet, Latencies now) {
    scenarioLog.measurement(
        when + ", an answer of the leader", now.answer(), quiet.answer().multipliedBy(RATIO));
    scenarioLog.measurement(when + ", a write", now.write(), quiet.write().multipliedBy(RATIO));
    scenarioLog.measurement(
        when + ", the slowest write", now.worstWrite(), quiet.worstWrite().multipliedBy(RATIO));
  }

  private Latencies flooded(Host stranger, Host leader, String kind, ApiClient follower)
      throws Exception {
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
    Latencies latencies = measure(follower);
    assertTrue(flood.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS), "the flood ends by itself");
    return latencies;
  }

  private Latencies measure(ApiClient follower) throws IOException {
    List<Duration> answers = new ArrayList<>();
    List<Duration> writes = new ArrayList<>();
    for (int i = 0; i < SAMPLES; i++) {
      answers.add(wait(() -> follower.get(RequestTarget.of("nodes"))));
      writes.add(
          wait(
              () ->
                  follower.post(
                      RequestTarget.of("configs", "create"),
                      JSON.createObjectNode().put("Name", "c" + written++).put("Data", "eA=="))));
    }
    answers.sort(null);
    writes.sort(null);
    return new Latencies(answers.get(SAMPLES / 2), writes.get(SAMPLES / 2), writes.getLast());
  }

  private interface ApiRequest {
    Object ask() throws IOException;
  }

  /** Times a request until it succeeds, including retries after rejections during an election. */
  private static Duration wait(ApiRequest apiRequest) throws IOException {
    long start = System.nanoTime();
    while (true) {
      try {
        apiRequest.ask();
        return Duration.ofNanos(System.nanoTime() - start);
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
