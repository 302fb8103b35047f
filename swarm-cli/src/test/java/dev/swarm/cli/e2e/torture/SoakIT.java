package dev.swarm.cli.e2e.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.Lab;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Until;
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
final class SoakIT {
  /** The warm-up: long enough to load classes, fill caches and take a Raft snapshot. */
  private static final Duration AT_FIRST = Duration.ofMinutes(2);

  private final Random random = new Random(Long.getLong("torture.seed", 1));
  private int made;

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void resourceUsageReturnsToBaselineAfterChurn() {
    try (Lab lab = Lab.open("soak")) {
      Cluster cluster = Cluster.start(lab);
      churn(cluster, AT_FIRST);
      Map<Machine, Held> before = held(lab, cluster);
      churn(cluster, Duration.ofMinutes(Long.getLong("soak.minutes", 10)));
      Map<Machine, Held> after = held(lab, cluster);
      Map<String, List<String>> grown = new TreeMap<>();
      after.forEach(
          (machine, now) -> {
            List<String> more = now.grownSince(Objects.requireNonNull(before.get(machine)));
            if (!more.isEmpty()) {
              grown.put(machine.toString(), more);
            }
          });
      assertEquals(Map.of(), grown);
    }
  }

  private void churn(Cluster cluster, Duration length) {
    long end = System.nanoTime() + length.toNanos();
    while (System.nanoTime() < end) {
      String service = "service-" + made++;
      cluster.create(service, 2 + random.nextInt(6));
      Machine hit = cluster.machines().get(random.nextInt(cluster.machines().size()));
      hit.host().cut();
      Until.pause(Duration.ofMillis(500 + random.nextInt(5000)));
      hit.host().heal();
      cluster.scale(service, 1 + random.nextInt(8));
      cluster.awaitRest();
      cluster.remove(service);
    }
    cluster.awaitRest();
  }

  private static Map<Machine, Held> held(Lab lab, Cluster cluster) {
    Until.pause(Duration.ofSeconds(20)); // lets idle threads and connections expire
    Map<Machine, Held> held = new LinkedHashMap<>();
    cluster.machines().forEach(machine -> held.put(machine, Held.by(machine)));
    lab.journal().step("held: " + held);
    return held;
  }
}
