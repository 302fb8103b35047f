package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.sim.outcome.DataCheck;
import dev.swarm.cli.sim.outcome.OutcomeRule;
import dev.swarm.testing.TestSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs generated simulations in parallel, lists all that fail, and shrinks the first. See the
 * testing page for its options.
 */
@ExtendWith(QuietLog.class)
class SimulationTest {
  private static final int SEEDS = TestSuite.FULL ? 820 : 20;
  private static final int REPLAYED_SEEDS = TestSuite.FULL ? 5 : 2;

  /** Matches a setting that changes how data is kept, an older swarm, or a Compose project. */
  private static final Pattern NO_DEFAULT =
      Pattern.compile(
          "reschedule-after|on-disconnect|multiple-writers|move-volumes|feature-level|paths\\.yml");

  private final AtomicInteger runsWithDefaults = new AtomicInteger();
  private final ExcuseShares excused = new ExcuseShares();
  private final Set<Long> hashes = ConcurrentHashMap.newKeySet();

  @Test
  @Timeout(value = 4, unit = TimeUnit.HOURS) // for -Dsim.seeds; each run limits its own events
  void generatedRunsKeepInvariantsAndConverge() throws IOException {
    Set<OutcomeRule> rules = rules();
    if (System.getProperty("sim.script") != null) {
      Script script = Script.of(Files.readString(Path.of(System.getProperty("sim.script"))));
      new Simulation(script.setup()).judgedBy(rules).simulate(script);
      return;
    }
    long first = Long.getLong("sim.seed", Long.getLong("sim.first", 1));
    int count = Long.getLong("sim.seed") == null ? Integer.getInteger("sim.seeds", SEEDS) : 1;
    List<SimulationFailure> failures =
        LongStream.range(first, first + count)
            .parallel()
            .mapToObj(seed -> run(seed, rules, seed < first + REPLAYED_SEEDS))
            .flatMap(Optional::stream)
            .toList();
    System.out.println(excused);
    if (!failures.isEmpty()) {
      SimulationFailure shrunk = failures.getFirst().shrink(rules);
      throw new AssertionError(
          "%d runs failed:%n%s%n%nThe first, shrunk: %s"
              .formatted(
                  failures.size(),
                  failures.stream()
                      .map(SimulationFailure::summary)
                      .collect(Collectors.joining("\n")),
                  shrunk.getMessage()),
          shrunk.getCause());
    }
    assertEquals(List.of(), excused.tooFrequent(), () -> "above their maximum shares; " + excused);
    assertTrue(
        count < SEEDS || runsWithDefaults.get() * 2 >= count,
        () -> "only " + runsWithDefaults + " runs use the defaults and Docker's clients");
  }

  private static boolean usesDefaultsAndDocker(Script script) {
    return script.lines().stream().anyMatch(line -> line.name().startsWith("docker "))
        && !NO_DEFAULT.matcher(script.toString()).find();
  }

  private static Set<OutcomeRule> rules() {
    String names = System.getProperty("sim.rules");
    return names == null
        ? Simulation.ENFORCED
        : Stream.of(names.split(",")).map(OutcomeRule::valueOf).collect(Collectors.toSet());
  }

  private Optional<SimulationFailure> run(long seed, Set<OutcomeRule> rules, boolean replay) {
    ScriptGenerator generator = new ScriptGenerator(seed);
    Simulation simulation = new Simulation(generator.setup()).judgedBy(rules);
    Optional<SimulationFailure> failure =
        SimulationFailure.of(() -> simulation.simulate(generator));
    if (usesDefaultsAndDocker(simulation.script())) {
      runsWithDefaults.incrementAndGet();
    }
    excused.addSeed(new DataCheck(simulation.history()).excuses());
    failure
        .map(SimulationFailure::summary)
        .ifPresent(System.out::println); // in case the test is aborted
    if (replay && failure.isEmpty()) {
      checkPrintedScriptRepeats(simulation, rules);
    }
    return failure;
  }

  private void checkPrintedScriptRepeats(Simulation generated, Set<OutcomeRule> rules) {
    long hash = generated.trace().hash();
    Script printed = Script.of(generated.script().toString());
    assertEquals(
        hash,
        new Simulation(printed.setup()).judgedBy(rules).simulate(printed),
        () -> "the printed script does not repeat its run:\n" + printed);
    assertTrue(hashes.add(hash), "two seeds have the same trace");
  }
}
