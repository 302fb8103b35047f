package dev.swarm.cli.e2e.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs generated projects under Docker Compose on one engine, and under Swarm on two nodes. {@code
 * -Dcompose.seeds=1-60} chooses the seeds, and {@code -Dcompose.concurrency=3} how many run
 * concurrently.
 */
@NeedsHosts
@NeedsDockerCompose
@NeedsRegistry
@FullSuiteOnly
final class ComposeDifferentialIT {
  private static final int CONCURRENT_SEEDS = Integer.getInteger("compose.concurrency", 3);

  @AutoClose private final DifferentialLab lab = new DifferentialLab();
  private final List<SeedCoverage> coverage = new CopyOnWriteArrayList<>();

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void containersSeeTheSameUnderBothPrograms() throws Exception {
    lab.start();
    List<Callable<String>> runs = new ArrayList<>();
    for (String range : System.getProperty("compose.seeds", "1-12").split(",", -1)) {
      String[] ends = range.split("-", -1);
      LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]))
          .forEach(seed -> runs.add(() -> run(seed)));
    }
    List<String> failures = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_SEEDS)) {
      for (Future<String> run : threads.invokeAll(runs)) {
        failures.add(run.get());
      }
    }
    assertEquals("", String.join("", failures));
    System.out.println(coverage);
    assertEquals(Optional.empty(), SeedCoverage.shortfall(coverage));
  }

  /** Writes the seed's result file, and returns the failure, if any. */
  private String run(long seed) throws IOException {
    String name = "seed" + seed;
    DifferentialRun run = new DifferentialRun(seed, lab);
    try {
      SeedCoverage covered = run.run();
      coverage.add(covered);
      Files.writeString(
          lab.logDirectory().resolve(name + ".steps"), covered + "\n" + run.scenario());
      return "";
    } catch (AssertionError | IOException | RuntimeException e) {
      String failure = "%n%s: %s%n%s".formatted(name, e, run.scenario());
      Files.writeString(lab.logDirectory().resolve(name + ".failure"), failure);
      return failure;
    }
  }
}
