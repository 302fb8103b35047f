package dev.swarm.cli.e2e.differential.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Sends generated requests to a Docker swarm and to Swarm, and compares what a client sees. {@code
 * -Dapi.seeds=1-40} chooses the seeds, and {@code -Dapi.concurrency=4} how many run concurrently.
 */
@FullSuiteOnly
@NeedsHosts
@Tag("alone") // under load, Docker can notice a crash only after the monitor period
final class EngineApiDifferentialIT {
  private static final int CONCURRENT_SEEDS = Integer.getInteger("api.concurrency", 4);

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("api-differential");

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void clientsSeeTheSameAsInDocker() throws Exception {
    try (ApiSide docker = ApiSide.ofDocker(lab);
        ApiSide swarm = ApiSide.ofSwarm(lab);
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_SEEDS)) {
      Concurrently.run(docker::start, swarm::start);
      List<Callable<String>> runs =
          seeds().<Callable<String>>mapToObj(seed -> () -> run(seed, docker, swarm)).toList();
      StringBuilder failures = new StringBuilder();
      for (Future<String> run : threads.invokeAll(runs)) {
        failures.append(run.get());
      }
      assertEquals("", failures.toString());
    }
  }

  private static LongStream seeds() {
    return Stream.of(System.getProperty("api.seeds", "1-12").split(","))
        .map(range -> range.split("-"))
        .flatMapToLong(ends ->
            LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])));
  }

  /** Writes the seed's result file, and returns the failure, if any. */
  private String run(long seed, ApiSide docker, ApiSide swarm) throws IOException {
    SeedRun run = new SeedRun(seed, docker, swarm);
    try {
      run.run();
      Files.writeString(lab.logDirectory().resolve("seed" + seed + ".steps"), run.history());
      return "";
    } catch (AssertionError | RuntimeException e) {
      String failure = "%nseed%d:%n%s%s%n".formatted(seed, run.history(), e);
      Files.writeString(lab.logDirectory().resolve("seed" + seed + ".failure"), failure);
      return failure;
    }
  }
}
