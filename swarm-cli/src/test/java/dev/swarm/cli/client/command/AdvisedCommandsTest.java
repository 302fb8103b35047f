package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.flag.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parses every command that a string in the main sources advises. */
class AdvisedCommandsTest {
  private static final String PLACEHOLDER = "%s";
  private static final Pattern JOINED_LITERALS = Pattern.compile("\"\\s*\\+\\s*\"");
  private static final Pattern JOINED_VALUE = Pattern.compile("\"\\s*\\+[^\";]+\\+\\s*\"");
  private static final Pattern FORMAT = Pattern.compile("%(\\d\\$)?[sd]|\\{word}");
  private static final Pattern OMITTED_VALUE = Pattern.compile("(needs a value|not \"[A-Z]+\")$");
  private static final Pattern COMMAND = Pattern.compile("'swarm ([^'\"\\n]+)['\"]");

  @Test
  void everyAdvisedCommandAndFlagExists() throws IOException {
    List<String> commands = new ArrayList<>();
    for (String module : List.of("core", "worker", "manager", "cli")) {
      try (Stream<Path> files = Files.walk(Path.of("../swarm-" + module + "/src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          commands.addAll(commandsIn(Files.readString(file)));
        }
      }
    }

    assertTrue(commands.size() > 400, "the search finds only " + commands.size());
    assertEquals(
        List.of(), commands.stream().distinct().flatMap(line -> error(line).stream()).toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"run 'swarm node drian %s'\"",
        "\"run 'swarm node\"\n + \" drain --wiat %1$s'\"",
        "\"run 'swarm node rm \" + node.name() + \" --froce'\"",
        "\"run 'swarm node update --availability drained %s'\"",
        "\"run 'swarm node drain %s %s'\""
      })
  void mistakeIsFound(String source) {
    assertTrue(error(commandsIn(source).getFirst()).isPresent());
  }

  private static List<String> commandsIn(String source) {
    if (!source.contains("'swarm")) {
      return List.of();
    }
    String joined = JOINED_LITERALS.matcher(source).replaceAll("");
    return COMMAND
        .matcher(JOINED_VALUE.matcher(joined).replaceAll(PLACEHOLDER))
        .results()
        .map(match -> FORMAT.matcher(match.group(1)).replaceAll(PLACEHOLDER))
        .map(line -> line.replaceFirst(" >.*", "")) // the shell's redirection
        .filter(line -> !line.isBlank())
        .toList();
  }

  /** A sentence may name a group of commands, or omit operands and the value of a flag. */
  private static Optional<String> error(String line) {
    if (isComputed(line) || CommandCatalog.GROUPS.contains(line.strip())) {
      return Optional.empty();
    }
    try {
      AdvisedCommand advised = AdvisedCommand.parse(line);
      return advised.arguments().operands().size() > advised.command().maxOperands()
          ? Optional.of(line + ": too many arguments")
          : Optional.empty();
    } catch (UsageError e) {
      return Optional.of(line + ": " + e.getMessage())
          .filter(error -> !OMITTED_VALUE.matcher(error).find());
    }
  }

  /** Whether the name of the command or of a flag is known only at run time. */
  private static boolean isComputed(String line) {
    List<String> words = List.of(line.strip().split(" +"));
    return Stream.concat(
            words.stream().limit(CommandCatalog.length(words)),
            words.stream().filter(word -> word.startsWith("--")))
        .anyMatch(word -> word.contains(PLACEHOLDER));
  }
}
