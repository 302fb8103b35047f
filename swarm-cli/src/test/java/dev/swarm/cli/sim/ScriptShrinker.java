package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.ScriptLine;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Removes lines, flags and variables from a failing script while it fails in the same way. */
final class ScriptShrinker {
  /** Without these words, the printed script would not say what the simulator does. */
  private static final Pattern KEPT =
      Pattern.compile("--(seed=.*|name=.*|for=.*|wait|finish|stop|run=.*)");

  private final Predicate<Script> fails;
  private Script smallest;

  private ScriptShrinker(Script script, Predicate<Script> fails) {
    this.fails = fails;
    smallest = script;
  }

  static Script shrink(Script script, Predicate<Script> fails) {
    ScriptShrinker shrinker = new ScriptShrinker(script, fails);
    Script before;
    do {
      before = shrinker.smallest;
      shrinker.dropWords(0);
      shrinker.dropLines();
      IntStream.range(1, shrinker.smallest.lines().size()).forEach(shrinker::dropWords);
    } while (!shrinker.smallest.equals(before));
    return before;
  }

  private void dropLines() {
    for (int size = Math.max(1, smallest.steps().size() / 2); size > 0; size /= 2) {
      for (int until = smallest.lines().size(); until > 1; until -= size) {
        attempt(smallest.replace(Math.max(1, until - size), until));
      }
    }
  }

  private void dropWords(int index) {
    dropWords(
        index,
        smallest.lines().get(index).words().stream()
            .filter(word -> ScriptLine.isOptional(word) && !KEPT.matcher(word).matches())
            .toList());
  }

  private void dropWords(int index, List<String> words) {
    if (!words.isEmpty()
        && !attempt(smallest.replace(index, index + 1, smallest.lines().get(index).without(words)))
        && words.size() > 1) {
      dropWords(index, words.subList(words.size() / 2, words.size()));
      dropWords(index, words.subList(0, words.size() / 2));
    }
  }

  private boolean attempt(Script candidate) {
    boolean failed = fails.test(candidate);
    smallest = failed ? candidate : smallest;
    return failed;
  }
}
