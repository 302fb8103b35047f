package dev.swarm.cli.sim.outcome;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One line of a simulation script, such as {@code TAG=2 swarm stack deploy --prune shop &}. A flag
 * and its value are one word, so that the shrinker can drop any flag or variable.
 */
public record ScriptLine(List<String> words) {
  private static final Pattern WORD = Pattern.compile("(?:[^\\s']+|'[^']*')+");
  private static final Pattern PLAIN = Pattern.compile("[\\w=:,./&-]+");
  private static final Set<String> REPOSITORY_VERBS = Set.of("enable", "update", "run", "disable");
  private static final Set<String> GROUPS =
      Set.of(
          "proxy",
          "service",
          "stack",
          "compose",
          "node",
          "volume",
          "image",
          "secret",
          "config",
          "network",
          "task",
          "join-token",
          "alert");

  public static ScriptLine of(String text) {
    return new ScriptLine(
        WORD.matcher(text).results().map(word -> word.group().replace("'", "")).toList());
  }

  /** Whether the word is a flag, a variable or the final {@code &}. */
  public static boolean isOptional(String word) {
    return word.startsWith("--") || word.equals("&") || isVariable(word);
  }

  private static boolean isVariable(String word) {
    return Character.isUpperCase(word.charAt(0));
  }

  private List<String> required() {
    return words.stream().filter(word -> !isOptional(word)).toList();
  }

  private static int nameLength(List<String> required) {
    if (required.size() == 1 || required.getFirst().equals("sleep")) {
      return 1;
    }
    boolean ofRepository =
        required.size() > 2
            && required.get(1).equals("backup")
            && REPOSITORY_VERBS.contains(required.get(2));
    return ofRepository || GROUPS.contains(required.get(1)) ? 3 : 2;
  }

  /** Returns the command with its program, such as {@code swarm node drain}. */
  public String name() {
    List<String> required = required();
    return String.join(" ", required.subList(0, nameLength(required)));
  }

  public List<String> operands() {
    List<String> required = required();
    return required.subList(nameLength(required), required.size());
  }

  /** Returns the first operand, which names what the command acts on. */
  public String target() {
    return operands().getFirst();
  }

  public List<String> flags() {
    return words.stream().filter(word -> word.startsWith("--")).toList();
  }

  public boolean has(String flag) {
    return words.contains("--" + flag) || value(flag).isPresent();
  }

  public List<String> values(String flag) {
    String prefix = "--" + flag + "=";
    return words.stream()
        .filter(word -> word.startsWith(prefix))
        .map(word -> word.substring(prefix.length()))
        .toList();
  }

  public Optional<String> value(String flag) {
    return values(flag).stream().findFirst();
  }

  public Optional<Duration> duration(String flag) {
    return value(flag).map(ScriptLine::seconds);
  }

  /** Parses a time such as {@code 2.5s}. */
  public static Duration seconds(String text) {
    return Duration.parse("PT" + text);
  }

  public Map<String, String> variables() {
    return words.stream()
        .filter(ScriptLine::isVariable)
        .map(word -> word.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  /** Whether the script continues without waiting for this command. */
  public boolean isBackground() {
    return words.contains("&") || isFault();
  }

  public boolean isFault() {
    return words.getFirst().equals("fault");
  }

  public ScriptLine without(List<String> dropped) {
    return new ScriptLine(words.stream().filter(word -> !dropped.contains(word)).toList());
  }

  @Override
  public String toString() {
    return words.stream()
        .map(word -> PLAIN.matcher(word).matches() ? word : word.replaceFirst("=", "='") + "'")
        .collect(Collectors.joining(" "));
  }
}
