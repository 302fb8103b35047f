package dev.swarm.cli.terminal;

import dev.swarm.core.base.text.Nearest;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Suggests the flag that a user meant by an unknown one. */
public final class FlagSuggester {
  private static final int TYPOS_MAX = 2;
  private static final int NAMED_MAX = 4;
  private static final int PART_LENGTH_MIN = 3;

  /** The flags of {@code docker run} and similar tools that have another name here. */
  private static final Map<String, String> SYNONYMS =
      Map.of(
          "v", "mount",
          "volume", "mount",
          "port", "publish",
          "cpus", "limit-cpu",
          "memory", "limit-memory",
          "scale", "replicas");

  private FlagSuggester() {}

  /**
   * Returns a hint such as {@code ". Did you mean --replicas?"}, or an empty string if no flag or
   * too many flags are similar.
   *
   * @param typed the unknown flag, without dashes and value
   */
  public static String hint(String typed, List<Flag> declared) {
    // A flag without help is only recognized, to ignore or to refuse it.
    List<Flag> flags = declared.stream().filter(flag -> !flag.help().isEmpty()).toList();
    List<String> choices = withChoice(typed, flags);
    return question(choices.isEmpty() ? similar(typed, flags) : choices);
  }

  /** Returns each flag that takes {@code word} as a value, such as "--availability drain". */
  public static List<String> withChoice(String word, List<Flag> flags) {
    return flags.stream()
        .filter(flag -> flag.choices().contains(word))
        .map(flag -> flag.display() + " " + word)
        .toList();
  }

  /** Returns the end of an error message that suggests the alternatives, unless they are many. */
  public static String question(List<String> alternatives) {
    if (alternatives.isEmpty() || alternatives.size() > NAMED_MAX) {
      return "";
    }
    String others = String.join(", ", alternatives.subList(0, alternatives.size() - 1));
    return ". Did you mean "
        + (others.isEmpty() ? "" : others + " or ")
        + alternatives.getLast()
        + "?";
  }

  /** Returns the flags that match the strictest rule that any flag matches. */
  private static List<String> similar(String typed, List<Flag> flags) {
    String letters = Nearest.letters(typed);
    String synonym = SYNONYMS.getOrDefault(typed, typed);
    int typosMax = Math.min(TYPOS_MAX, typed.length() / 4);
    List<Predicate<String>> rules =
        List.of(
            name -> Nearest.letters(name).equals(letters) || name.equals(synonym),
            name -> name.equals(synonym + "-add") || name.equals(synonym + "-rm"),
            name -> typosMax > 0 && Nearest.typos(typed, name) == 1,
            name -> isPart(typed) && name.startsWith(typed),
            name -> Nearest.typos(typed, name) <= typosMax,
            name -> isPart(name) && typed.startsWith(name),
            name -> isPart(typed) && name.endsWith("-" + typed));
    for (Predicate<String> rule : rules) {
      List<String> found =
          flags.stream()
              .filter(flag -> rule.test(flag.name()))
              .map(Flag::display)
              .distinct()
              .sorted()
              .toList();
      if (!found.isEmpty()) {
        return found;
      }
    }
    return List.of();
  }

  private static boolean isPart(String text) {
    return text.length() >= PART_LENGTH_MIN;
  }
}
