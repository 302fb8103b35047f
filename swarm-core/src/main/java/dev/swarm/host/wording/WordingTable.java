package dev.swarm.host.wording;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** One client's equivalents of commands, flags and phrases, from a resource. */
final class WordingTable {
  private static final Pattern ARGUMENT = Pattern.compile("\\$(\\d|[a-z-]+)");

  /** These flags only change what a command prints, or when it returns. */
  private static final List<String> OUTPUT_FLAGS = List.of("all", "no-trunc", "tasks", "wait");

  private final Map<String, String> phrases = new LinkedHashMap<>();
  private final Map<String, String> flags = new LinkedHashMap<>();
  private final Map<QuotedCommand, String> calls = new LinkedHashMap<>();

  WordingTable(String resource) {
    for (String line : lines(resource)) {
      String[] entry = line.split(" +=> ", 2);
      if (entry[0].startsWith("swarm ")) {
        calls.put(QuotedCommand.parse(entry[0].substring("swarm ".length())), entry[1]);
      } else if (entry[0].matches("--\\S+")) {
        flags.put(entry[0], entry[1]);
      } else {
        phrases.put(entry[0], entry[1]);
      }
    }
  }

  private static List<String> lines(String resource) {
    try (InputStream in =
        Objects.requireNonNull(WordingTable.class.getResourceAsStream(resource))) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Replaces each phrase with its equivalent, which {@code complete} fills in first. */
  String replacePhrases(String message, UnaryOperator<String> complete) {
    String text = message;
    for (Map.Entry<String, String> phrase : phrases.entrySet()) {
      text = text.replace(phrase.getKey(), complete.apply(phrase.getValue()));
    }
    return text;
  }

  String flag(String flag) {
    return flags.getOrDefault(flag, flag);
  }

  Optional<String> call(QuotedCommand command) {
    return calls.entrySet().stream()
        .filter(entry -> command.matches(entry.getKey()))
        .findFirst()
        .map(entry -> fill(entry.getValue(), entry.getKey(), command));
  }

  /** Flags that the template does not express follow the call, so that the advice is complete. */
  private static String fill(String template, QuotedCommand pattern, QuotedCommand command) {
    Map<String, String> unused = new LinkedHashMap<>(command.flags());
    unused.keySet().removeAll(pattern.flags().keySet());
    OUTPUT_FLAGS.forEach(unused::remove);
    String call =
        ARGUMENT
            .matcher(template)
            .replaceAll(
                name -> Matcher.quoteReplacement(argument(name.group(1), pattern, command)));
    if (unused.isEmpty()) {
      return call;
    }
    return unused.entrySet().stream()
        .map(flag -> (flag.getKey() + " " + flag.getValue()).strip())
        .collect(Collectors.joining(", ", call + " (", ")"));
  }

  private static String argument(String name, QuotedCommand pattern, QuotedCommand command) {
    if (!Character.isDigit(name.charAt(0))) {
      return literal(command.flags().getOrDefault(name, ""));
    }
    int index = pattern.words().size() + Integer.parseInt(name) - 1;
    return literal(index < command.words().size() ? command.words().get(index) : "");
  }

  /** A placeholder such as {@code NODE} becomes the name of a variable. */
  private static String literal(String value) {
    if (value.isEmpty()) {
      return "...";
    }
    return value.matches("[A-Z_]+") ? value.toLowerCase(Locale.ROOT) : '"' + value + '"';
  }
}
