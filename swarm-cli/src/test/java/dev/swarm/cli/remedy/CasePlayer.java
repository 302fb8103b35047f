package dev.swarm.cli.remedy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs the steps of a {@link MessageCase}. */
final class CasePlayer {
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");
  private static final String ARROW = " => ";

  private final Terminal terminal;
  private final Path folder;
  private final Map<String, String> variables = new HashMap<>();

  private @Nullable Supplier<String> polled;
  private String failedCommand = "";
  private String output = "";
  private String message = "";
  private Remedy remedy = new Remedy("", this::follow);
  private boolean followed = true;
  private boolean checked;

  CasePlayer(Terminal terminal, Path folder) {
    this.terminal = terminal;
    this.folder = folder;
    variables.put("dir", folder.toString());
  }

  void play(List<String> steps) {
    for (String step : steps) {
      try {
        performRepeatedly(step);
      } catch (AssertionError e) {
        throw new AssertionError("in step `%s`: %s".formatted(step, e.getMessage()), e);
      }
    }
    assertTrue(!message.isEmpty() && followed, "the case must run a message's commands");
    assertTrue(checked, "the case must check the result with 'repeat' or 'expect'");
  }

  private void performRepeatedly(String step) {
    String[] words = step.split(" ", 3);
    if (!words[0].equals("times")) {
      perform(expand(step));
      return;
    }
    for (int i = 0; i < Integer.parseInt(words[1]); i++) {
      variables.put("i", Integer.toString(i));
      perform(expand(words[2]));
    }
  }

  private void perform(String step) {
    String verb = step.split(" ", 2)[0];
    String rest = step.substring(verb.length()).strip();
    String[] sides = rest.split(ARROW, 2);
    switch (verb) {
      case "swarm" -> succeed(rest);
      case "fails" -> fail(withoutProgram(rest));
      case "shows" -> polled = source(rest);
      case "write" -> write(sides[0], sides[1]);
      case "let" -> variables.put(sides[0], capture(sides[1]));
      case "message" -> receive(AdvisingMessage.of(rest));
      case "from" -> remedy = remedy.from(rest);
      case "before" -> remedy = remedy.before(rest);
      case "with" -> remedy = remedy.with(sides[0], sides[1]);
      case "completing" -> remedy = remedy.completing(sides[0], sides[1]);
      case "run" -> run();
      case "passing" -> obey(sides[0], "swarm " + failedCommand + " " + sides[1]);
      case "obeying" -> obey(sides[0], sides[1]);
      case "printed" -> requireOutput(Pattern.compile(rest));
      case "repeat" -> repeat();
      case "expect" -> expect(source(sides[0]), Pattern.compile(sides[1]));
      default -> terminal.arrange(step, variables);
    }
  }

  private void succeed(String line) {
    Terminal.Output result = terminal.swarm(line);
    assertTrue(result.succeeded(), result.text());
    output = result.text();
    polled = null;
  }

  private void fail(String line) {
    Terminal.Output result = terminal.swarm(line);
    assertFalse(result.succeeded(), "the command has succeeded: " + result.text());
    output = result.text();
    failedCommand = line;
    polled = null;
  }

  private void receive(AdvisingMessage expected) {
    assertTrue(followed, "the previous message was not followed");
    if (polled != null) {
      var _ = poll(polled, text -> expected.findIn(text).isPresent());
    }
    message =
        expected
            .findIn(output)
            .orElseThrow(() -> new AssertionError("the output lacks the message: " + output));
    remedy = new Remedy(message, this::follow);
    followed = false;
  }

  private void run() {
    remedy.run();
    remedy = new Remedy(message, this::follow);
    followed = true;
    checked = false;
  }

  private void follow(String line) {
    Terminal.Output result = terminal.follow(line);
    assertTrue(result.succeeded(), "swarm %s: %s".formatted(line, result.text()));
    output = result.text();
    polled = null;
  }

  /** Takes a step that the message advises in words. */
  private void obey(String words, String step) {
    remedy.obey(words, () -> perform(step));
    followed = true;
    checked = false;
  }

  private void requireOutput(Pattern expected) {
    assertTrue(expected.matcher(output).find(), output);
    checked = true;
  }

  private void repeat() {
    succeed(failedCommand);
    checked = true;
  }

  private void expect(Supplier<String> source, Pattern expected) {
    boolean found = poll(source, text -> expected.matcher(text).find());
    assertTrue(found, output);
    checked = true;
  }

  private boolean poll(Supplier<String> source, Predicate<String> condition) {
    return terminal.waitUntil(() -> {
      output = source.get();
      return condition.test(output);
    });
  }

  /** Returns the output of a command, or a text that only this kind of swarm has. */
  private Supplier<String> source(String name) {
    return name.startsWith("swarm ")
        ? () -> terminal.swarm(withoutProgram(name)).text()
        : () -> terminal.read(name);
  }

  private String capture(String pattern) {
    Matcher match = Pattern.compile(pattern).matcher(output);
    assertTrue(match.find(), output);
    return match.group(match.groupCount());
  }

  private void write(String file, String content) {
    try {
      Files.createDirectories(folder.resolve(file).getParent());
      Files.writeString(folder.resolve(file), content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String expand(String step) {
    return VARIABLE
        .matcher(step)
        .replaceAll(name ->
            Matcher.quoteReplacement(
                Objects.requireNonNull(variables.get(name.group(1)), name.group())));
  }

  private static String withoutProgram(String line) {
    assertTrue(line.startsWith("swarm "), "not a command: " + line);
    return line.substring("swarm ".length());
  }
}
