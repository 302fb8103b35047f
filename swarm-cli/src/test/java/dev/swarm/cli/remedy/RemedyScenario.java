package dev.swarm.cli.remedy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.AdvisedCommand;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.core.model.spec.AdviceLabels;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.v1.Problem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * A swarm in which a test causes the problems that it {@link Repairs}, and follows their remedies.
 */
public abstract class RemedyScenario {
  @TempDir protected Path folder;
  private List<ProblemKind> kinds = List.of();
  private boolean repaired;
  private final List<AdvisingMessage> unfollowed = new ArrayList<>();

  /** Returns what {@code swarm health} lists: the problems, and then the advice. */
  protected abstract List<Problem> problems();

  /** Lets time pass until the condition holds, and returns whether it does. */
  protected abstract boolean await(BooleanSupplier condition);

  /** Runs a command, which must succeed. */
  protected abstract void execute(AdvisedCommand command);

  @BeforeEach
  final void readKinds(TestInfo test) {
    Repairs declared = test.getTestMethod().orElseThrow().getAnnotation(Repairs.class);
    kinds = declared == null ? List.of() : List.of(declared.value());
  }

  @BeforeEach
  final void readMessages(TestInfo test) {
    Stream.ofNullable(test.getTestMethod().orElseThrow().getAnnotation(Follows.class))
        .flatMap(follows -> Stream.of(follows.value()))
        .map(AdvisingMessage::of)
        .forEach(unfollowed::add);
  }

  @AfterEach
  final void requireRepair() {
    assertEquals(List.of(), unfollowed, "the test has not followed these messages");
    assertTrue(repaired || kinds.isEmpty(), "the test has not repaired " + kinds);
  }

  /**
   * Waits for the problems, passes their remedies to the operator in the printed order, and
   * requires that the swarm then becomes healthy.
   */
  protected final void repair(Consumer<Remedy> operator) {
    assertFalse(kinds.isEmpty(), "the test lacks @Repairs");
    assertTrue(
        await(() -> problems().stream().map(ProblemKind::of).toList().containsAll(kinds)),
        () -> "health does not report %s, but %s".formatted(kinds, summaries(problems())));
    String remedies =
        printedProblems().stream()
            .filter(this::isExpected)
            .map(Problem::getRemedy)
            .collect(Collectors.joining("\n"));

    operator.accept(remedy(remedies));

    awaitHealth(remedies);
    repaired = true;
  }

  /** Returns the problems that the operator reads. */
  protected List<Problem> printedProblems() {
    return problems();
  }

  /** Requires that no problem remains after the operator has followed {@code remedies}. */
  protected final void awaitHealth(String remedies) {
    assertTrue(
        await(() -> remaining().isEmpty()),
        () -> "%s remain after: %s".formatted(summaries(remaining()), remedies));
  }

  /** Returns the remedy in any message, such as an error. */
  protected final Remedy remedy(String message) {
    return new Remedy(
        message,
        line -> {
          AdvisedCommand command = AdvisedCommand.parse(line);
          requireCorrectUsage(command);
          execute(command);
          unfollowed.removeIf(expected ->
              expected
                  .findIn(message)
                  .filter(text -> text.contains("'swarm " + command.path()))
                  .isPresent());
        });
  }

  /** A command checks its operands, and how its flags combine, before it sends a request. */
  private void requireCorrectUsage(AdvisedCommand command) {
    try {
      String error =
          new CommandRunner(folder, _ -> FakeDaemon.error(400, "refused"))
              .run(command.words().toArray(String[]::new))
              .err();
      assertFalse(error.contains("Usage:"), command + ": " + error);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean isExpected(Problem problem) {
    return kinds.contains(ProblemKind.of(problem));
  }

  private List<Problem> remaining() {
    return problems().stream()
        .filter(problem -> isExpected(problem) || !AdviceLabels.KINDS.contains(problem.getKind()))
        .toList();
  }

  private static List<String> summaries(List<Problem> problems) {
    return problems.stream()
        .map(
            problem -> problem.getKind() + ": " + problem.getSummary() + ": " + problem.getRemedy())
        .toList();
  }
}
