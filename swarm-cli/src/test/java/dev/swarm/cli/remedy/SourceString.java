package dev.swarm.cli.remedy;

import dev.swarm.cli.client.command.AdvisedCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A string in the main sources, with its concatenations joined. Each value that is known only at
 * run time is a {@link #PLACEHOLDER}.
 *
 * @param call the method of which the string is an argument, such as {@code Flag.toggle}
 */
public record SourceString(String text, String call) {
  public static final String PLACEHOLDER = "%s";

  private static final Pattern JOINED_LITERALS = Pattern.compile("\"\\s*\\+\\s*\"");
  private static final Pattern JOINED_VALUE = Pattern.compile("\"\\s*\\+[^\";]+\\+\\s*\"");

  /** Also matches Unicode escapes, which {@link String#translateEscapes} rejects. */
  private static final Pattern FORMAT =
      Pattern.compile("%(\\d\\$)?[sd]|\\{word}|\\\\+u\\p{XDigit}{4}");

  private static final Pattern TOKEN =
      Pattern.compile(
          """
          "{3}(?<block>(?s:.*?))"{3}
          | "(?<line>(?:[^"\\\\\\n]++|\\\\.)*+)"
          | '(?:[^'\\\\]|\\\\.)' | //.* | /\\*(?s:.*?)\\*/
          | (?<call>[\\w.]*+)\\(
          | (?<end>\\))
          | [\\w.]++
          """,
          Pattern.COMMENTS);

  /** Returns the Java files of all modules. */
  public static List<Path> mainSources() {
    return Stream.of("core", "worker", "manager", "cli")
        .flatMap(module -> filesIn(Path.of("../swarm-" + module + "/src/main/java")).stream())
        .toList();
  }

  /** Returns a file's strings that quote a command. */
  public static List<SourceString> withCommands(Path file) {
    try {
      return withCommands(Files.readString(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static List<SourceString> withCommands(String source) {
    if (!source.contains("'swarm")) {
      return List.of();
    }
    String joined = JOINED_LITERALS.matcher(source).replaceAll("");
    Matcher token = TOKEN.matcher(JOINED_VALUE.matcher(joined).replaceAll(PLACEHOLDER));
    List<SourceString> strings = new ArrayList<>();
    Deque<String> calls = new ArrayDeque<>();
    while (token.find()) {
      String literal = token.group("block") != null ? token.group("block") : token.group("line");
      if (token.group("call") != null) {
        calls.push(token.group("call"));
      } else if (token.group("end") != null) {
        calls.poll();
      } else if (literal != null && literal.contains("'swarm")) {
        String text = FORMAT.matcher(literal).replaceAll(PLACEHOLDER).translateEscapes();
        strings.add(
            new SourceString(
                text.replaceAll("\\s+", " ").strip(),
                Objects.requireNonNullElse(calls.peek(), "")));
      }
    }
    return strings.stream().filter(string -> !string.commands().isEmpty()).toList();
  }

  /** Returns the quoted commands, without the leading {@code swarm}. The last may be cut off. */
  public List<String> commands() {
    return AdvisedCommand.in(text + "'");
  }

  private static List<Path> filesIn(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(".java")).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
