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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the steps of a {@link MessageCase}. */
final class CasePlayer {
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");
  private static final String ARROW = " => ";

  private final Terminal terminal;
  private final Path folder;
  private final Map<String, String> variables = new HashMap<>();

  private String polledCommand = "";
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
        perform(expand(step));
      } catch (AssertionError e) {
        throw new AssertionError("in step `%s`: %s".formatted(step, e.getMessage()), e);
      }
    }
    assertTrue(!message.isEmpty() && followed, "the case must run a message's commands");
    assertTrue(checked, "the case must check the result with 'repeat' or 'expect'");
  }

  private void perform(String step) {
    String verb = step.split(" ", 2)[0];
    String rest = step.substring(verb.length()).strip();
    String[] sides = rest.split(ARROW, 2);
    switch (verb) {
      case "swarm" -> succeed(rest);
      case "fails" -> fail(withoutProgram(rest));
      case "shows" -> polledCommand = withoutProgram(rest);
      case "write" -> write(sides[0], sides[1]);
      case "let" -> variables.put(sides[0], capture(sides[1]));
      case "message" -> receive(AdvisingMessage.of(rest));
      case "from" -> remedy = remedy.from(rest);
      case "before" -> remedy = remedy.before(rest);
      case "with" -> remedy = remedy.with(sides[0], sides[1]);
      case "completing" -> remedy = remedy.completing(sides[0], sides[1]);
      case "run" -> run();
      case "repeat" -> repeat();
      case "expect" -> expect(withoutProgram(sides[0]), Pattern.compile(sides[1]));
      default -> terminal.arrange(step, variables);
    }
  }

  private void succeed(String line) {
    Terminal.Output result = terminal.swarm(line);
    assertTrue(result.succeeded(), result.text());
    output = result.text();
    polledCommand = "";
  }

  private void fail(String line) {
    Terminal.Output result = terminal.swarm(line);
    assertFalse(result.succeeded(), "the command has succeeded: " + result.text());
    output = result.text();
    failedCommand = line;
    polledCommand = "";
  }

  private void receive(AdvisingMessage expected) {
    assertTrue(followed, "the previous message was not followed");
    if (!polledCommand.isEmpty()) {
      var _ = poll(polledCommand, text -> expected.findIn(text).isPresent());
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
    polledCommand = "";
  }

  private void repeat() {
    succeed(failedCommand);
    checked = true;
  }

  private void expect(String line, Pattern expected) {
    boolean found = poll(line, text -> expected.matcher(text).find());
    assertTrue(found, output);
    checked = true;
  }

  private boolean poll(String line, Predicate<String> condition) {
    return terminal.waitUntil(
        () -> {
          output = terminal.swarm(line).text();
          return condition.test(output);
        });
  }

  private String capture(String pattern) {
    Matcher match = Pattern.compile(pattern).matcher(output);
    assertTrue(match.find(), output);
    return match.group(match.groupCount());
  }

  private void write(String file, String content) {
    try {
      Files.writeString(folder.resolve(file), content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String expand(String step) {
    return VARIABLE
        .matcher(step)
        .replaceAll(
            name ->
                Matcher.quoteReplacement(
                    Objects.requireNonNull(variables.get(name.group(1)), name.group())));
  }

  private static String withoutProgram(String line) {
    assertTrue(line.startsWith("swarm "), "not a command: " + line);
    return line.substring("swarm ".length());
  }
}
