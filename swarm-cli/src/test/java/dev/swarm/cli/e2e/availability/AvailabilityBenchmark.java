package dev.swarm.cli.e2e.availability;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Compares what a worker's outage costs with the packaged daemon and with Docker's swarm mode. Both
 * clusters get each fault at the same time. {@code -Davailability.faults=partition_6s,power_loss}
 * selects some of the {@link Fault}s.
 */
@NeedsHosts
final class AvailabilityBenchmark {
  /** Each end of an outage is known to within one request interval. */
  private static final Duration RESOLUTION = Duration.ofMillis(400);

  private final ScenarioLog log =
      ScenarioLog.of(
          "availability",
          Path.of(System.getProperty("swarm.e2e.records", "target/e2e"), "availability"));

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aWorkerSuffersEachFault() {
    List<Fault> faults = selectedFaults();
    try (TestEnvironment swarmLab = TestEnvironment.open("availability-swarm");
        TestEnvironment dockerLab = TestEnvironment.open("availability-docker")) {
      TwoNodeCluster swarm = new TwoNodeCluster(true, swarmLab);
      TwoNodeCluster docker = new TwoNodeCluster(false, dockerLab);
      Concurrently.run(swarm::form, docker::form);
      for (Fault fault : faults) {
        List<Trial> trials = List.of(new Trial(swarm, fault), new Trial(docker, fault));
        Concurrently.forEach(trials, Trial::deploy);
        Trial.Result[] results = new Trial.Result[2];
        Concurrently.forEach(List.of(0, 1), side -> results[side] = trials.get(side).measure());
        Fault.resumeLaunchers();
        report(fault, results[0], results[1]);
        trials.forEach(Trial::remove);
      }
    }
  }

  private static List<Fault> selectedFaults() {
    String names = System.getProperty("availability.faults", "").toUpperCase(Locale.ROOT);
    return names.isEmpty()
        ? List.of(Fault.values())
        : Stream.of(names.split(",")).map(Fault::valueOf).distinct().sorted().toList();
  }

  /** Logs the row for docs/reference/performance.md, and compares each value with its target. */
  private void report(Fault fault, Trial.Result swarm, Trial.Result docker) {
    List<String> left = cells(swarm);
    List<String> right = cells(docker);
    StringBuilder row = new StringBuilder("| " + fault + " |");
    for (int i = 0; i < left.size(); i++) {
      row.append(" %s / %s |".formatted(left.get(i), right.get(i)));
    }
    log.step(row.toString());
    log.measurement(
        fault + ", slow replica unanswered",
        swarm.slowOutage(),
        docker.slowOutage().plus(RESOLUTION));
    log.measurement(
        fault + ", fast replica unanswered",
        swarm.fastOutage(),
        docker.fastOutage().plus(RESOLUTION));
    log.atMost(fault + ", tasks killed", (double) swarm.killed(), (double) docker.killed());
    log.atMost(fault + ", job starts", swarm.jobStarts(), fault.endsContainers() ? 2 : 1);
    if (fault == Fault.POWER_LOSS) {
      log.atLeast(fault + ", restarts of the lost job", swarm.jobStarts() - 1, 1);
      log.measurement(
          fault + ", fast replica runs elsewhere",
          swarm.fastMovedAfter().orElseThrow(),
          Duration.ofSeconds(5));
      docker
          .fastMovedAfter()
          .ifPresent(time -> log.step("with Docker, after " + seconds(time) + " s"));
    }
  }

  private static List<String> cells(Trial.Result result) {
    String bound = result.recovered() ? "" : "at least ";
    return List.of(
        bound + seconds(result.slowOutage()),
        Long.toString(result.killed()),
        Integer.toString(result.jobStarts()),
        bound + seconds(result.fastOutage()),
        result.fastKilled() ? "yes" : "no");
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f", time.toMillis() / 1000.0);
  }
}
