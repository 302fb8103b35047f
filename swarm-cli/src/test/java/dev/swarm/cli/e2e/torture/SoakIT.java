package dev.swarm.cli.e2e.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Checks daemons for resource leaks. Creates and removes services and partitions nodes for {@code
 * -Dsoak.minutes=N}, then compares each daemon's resource usage with that after the warm-up.
 */
@NeedsHosts
@EnabledIfSystemProperty(named = "soak.minutes", matches = "\\d+")
@FullSuiteOnly
final class SoakIT {
  /** The warm-up: long enough to load classes, fill caches and take a Raft snapshot. */
  private static final Duration WARM_UP = Duration.ofMinutes(2);

  private final Random random = new Random(Long.getLong("torture.seed", 1));
  private int made;

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void resourceUsageReturnsToBaselineAfterChurn() {
    try (TestEnvironment testEnvironment = TestEnvironment.open("soak")) {
      FaultTestCluster faultTestCluster = FaultTestCluster.start(testEnvironment);
      churn(faultTestCluster, WARM_UP);
      Map<FaultTestNode, ResourceUsage> before = held(testEnvironment, faultTestCluster);
      churn(faultTestCluster, Duration.ofMinutes(Long.getLong("soak.minutes", 10)));
      Map<FaultTestNode, ResourceUsage> after = held(testEnvironment, faultTestCluster);
      Map<String, List<String>> grown = new TreeMap<>();
      after.forEach((faultTestNode, now) -> {
        List<String> more = now.grownSince(Objects.requireNonNull(before.get(faultTestNode)));
        if (!more.isEmpty()) {
          grown.put(faultTestNode.toString(), more);
        }
      });
      assertEquals(Map.of(), grown);
    }
  }

  private void churn(FaultTestCluster faultTestCluster, Duration length) {
    long end = System.nanoTime() + length.toNanos();
    while (System.nanoTime() < end) {
      String service = "service-" + made++;
      faultTestCluster.create(service, 2 + random.nextInt(6));
      FaultTestNode hit =
          faultTestCluster.machines().get(random.nextInt(faultTestCluster.machines().size()));
      hit.host().partition();
      Poller.pause(Duration.ofMillis(500 + random.nextInt(5000)));
      hit.host().heal();
      faultTestCluster.scale(service, 1 + random.nextInt(8));
      faultTestCluster.awaitConvergence();
      faultTestCluster.remove(service);
    }
    faultTestCluster.awaitConvergence();
  }

  private static Map<FaultTestNode, ResourceUsage> held(
      TestEnvironment testEnvironment, FaultTestCluster faultTestCluster) {
    Poller.pause(Duration.ofSeconds(20)); // lets idle threads and connections expire
    Map<FaultTestNode, ResourceUsage> held = new LinkedHashMap<>();
    faultTestCluster
        .machines()
        .forEach(faultTestNode -> held.put(faultTestNode, ResourceUsage.by(faultTestNode)));
    testEnvironment.journal().step("held: " + held);
    return held;
  }
}
