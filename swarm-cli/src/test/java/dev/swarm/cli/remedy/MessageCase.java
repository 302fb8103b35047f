package dev.swarm.cli.remedy;

import dev.swarm.testing.TestSuite;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A script that causes a message, follows its advice and checks the result. The steps are described
 * in docs/design/testing.md.
 */
public record MessageCase(String name, List<String> steps) {
  private static final String FULL_ONLY = "(full)";

  /** The files of cases. Each is run by one test class. */
  public enum Table {
    SIMULATION,
    NODES,
    STACKS,
    ENGINES,
    MACHINES;

    /** Returns the cases of this test suite. */
    public Stream<MessageCase> cases() {
      String selected = System.getProperty("remedy.case");
      return selected == null
          ? all().filter(one -> TestSuite.FULL || !one.name.endsWith(FULL_ONLY))
          : all().filter(one -> Pattern.compile(selected).matcher(one.name).find());
    }

    Stream<MessageCase> all() {
      String text = resource(name().toLowerCase(Locale.ROOT) + "-cases.txt");
      return Stream.of(text.split("(?m)^case "))
          .skip(1)
          .map(MessageCase::linesOf)
          .map(lines -> new MessageCase(lines.getFirst(), lines.subList(1, lines.size())));
    }
  }

  public void play(Terminal terminal, Path folder) {
    new CasePlayer(terminal, folder).play(steps);
  }

  /** Returns the keys of the messages that this case follows. */
  Stream<String> keys() {
    return steps.stream()
        .filter(step -> step.startsWith("message "))
        .map(step -> step.split(" ", 2)[1]);
  }

  static List<String> linesOf(String text) {
    return text.lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .toList();
  }

  static String resource(String name) {
    try (InputStream in = Objects.requireNonNull(MessageCase.class.getResourceAsStream(name))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
