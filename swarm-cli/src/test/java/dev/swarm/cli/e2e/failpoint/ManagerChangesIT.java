package dev.swarm.cli.e2e.failpoint;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Throwables;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.core.pki.NativeCrypto;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Interrupts each change of the managers at each of its calls and durable writes. A run without a
 * fault lists those failpoints. See docs/design/testing.md.
 */
@FullSuiteOnly
@Tag("alone")
final class ManagerChangesIT {
  private static final long SEED = Long.getLong("failpoints.seed", 1);
  private static final int SCENARIOS =
      Integer.getInteger("failpoints.scenarios", Integer.MAX_VALUE);
  private static final int PER_SCENARIO = Integer.getInteger("failpoints.each", Integer.MAX_VALUE);
  private static final Pattern SCENARIO =
      Pattern.compile(System.getProperty("failpoints.scenario", ""));
  private static final Pattern INTERRUPTION =
      Pattern.compile(System.getProperty("failpoints.only", ""));

  /** A trial mostly waits for timeouts. */
  private static final int CONCURRENCY = Integer.getInteger("failpoints.concurrency", 12);

  private static final Path JOURNALS =
      Path.of(System.getProperty("swarm.e2e.records", "target/e2e"), "failpoints");

  private final Path directory;
  private final AtomicInteger trials = new AtomicInteger();
  private final AtomicInteger missed = new AtomicInteger();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  ManagerChangesIT(@TempDir Path directory) {
    this.directory = directory;
  }

  /** Uses the daemon's provider, because the JDK's handshakes would take most of the CPU time. */
  @BeforeAll
  static void useNativeCrypto() {
    NativeCrypto.provider().ifPresent(provider -> Security.insertProviderAt(provider, 1));
  }

  @AfterAll
  static void removeNativeCrypto() {
    NativeCrypto.provider().map(Provider::getName).ifPresent(Security::removeProvider);
  }

  @Test
  @Timeout(value = 100, unit = TimeUnit.MINUTES)
  void noInterruptionSplitsOrStallsTheSwarm() throws Exception {
    Hooks.install();
    List<Scenario> scenarios = sample(Scenarios.ALL, Scenario::name, SCENARIO, SCENARIOS);
    List<Callable<List<Interruption>>> interrupted = new ArrayList<>();
    try (var _ = Journal.captureLogs();
        ExecutorService pool = Executors.newFixedThreadPool(CONCURRENCY)) {
      List<Future<List<Interruption>>> listings =
          pool.invokeAll(
              scenarios.stream().map(scenario -> trial(scenario, Optional.empty())).toList());
      for (int i = 0; i < scenarios.size(); i++) {
        Scenario scenario = scenarios.get(i);
        List<Interruption> possible = listings.get(i).get();
        System.out.printf("%s: %d interruptions%n", scenario.name(), possible.size());
        sample(possible, Interruption::toString, INTERRUPTION, PER_SCENARIO)
            .forEach(interruption -> interrupted.add(trial(scenario, Optional.of(interruption))));
      }
      Collections.shuffle(interrupted, new Random(SEED)); // spreads the large swarms
      for (Future<?> result : pool.invokeAll(interrupted)) {
        result.get();
      }
    }
    System.out.printf(
        "%d interruptions, %d not reached, %d failures%n",
        interrupted.size(), missed.get(), failures.size());
    assertTrue(failures.isEmpty(), () -> String.join("\n", failures));
    assertTrue(missed.get() < interrupted.size() * 0.75, "too few failpoints were reached");
  }

  /** Ranks by name, so that one more failpoint in a listing does not change the whole sample. */
  private static <T> List<T> sample(
      List<T> all, Function<T, String> name, Pattern wanted, int count) {
    return all.stream()
        .filter(one -> wanted.matcher(name.apply(one)).find())
        .sorted(
            Comparator.comparingLong(
                one -> new SplittableRandom(SEED + name.apply(one).hashCode()).nextLong()))
        .limit(count)
        .toList();
  }

  private Callable<List<Interruption>> trial(Scenario scenario, Optional<Interruption> planned) {
    return () -> {
      int number = trials.incrementAndGet();
      String name =
          "%d %s: %s"
              .formatted(
                  number, scenario.name(), planned.map(Interruption::toString).orElse("no fault"));
      try (TrialSwarm swarm = new TrialSwarm(directory.resolve("trial-" + number))) {
        try {
          List<Interruption> possible = new Trial(swarm).run(scenario, planned);
          boolean reached = planned.map(possible::contains).orElse(true);
          missed.addAndGet(reached ? 0 : 1);
          System.out.println((reached ? "passed " : "not reached ") + name);
          return possible;
        } catch (AssertionError | RuntimeException e) {
          Path journal = JOURNALS.resolve(number + ".log");
          swarm.journal.add(name + ": " + Throwables.getStackTraceAsString(e));
          swarm.journal.save(journal);
          String failure = "%s: %.500s (see %s)".formatted(name, e, journal);
          System.out.println("FAILED " + failure);
          failures.add(failure);
          return List.of();
        }
      }
    };
  }
}
