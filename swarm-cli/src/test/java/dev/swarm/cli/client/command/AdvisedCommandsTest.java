package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.remedy.SourceString;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parses every command that a string in the main sources advises. */
class AdvisedCommandsTest {
  private static final Pattern OMITTED_VALUE = Pattern.compile("(needs a value|not \"[A-Z]+\")$");

  @Test
  void everyAdvisedCommandAndFlagExists() {
    List<String> commands =
        SourceString.mainSources().stream()
            .flatMap(file -> commandsIn(SourceString.withCommands(file)).stream())
            .toList();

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
    assertTrue(error(commandsIn(SourceString.withCommands(source)).getFirst()).isPresent());
  }

  private static List<String> commandsIn(List<SourceString> strings) {
    return strings.stream()
        .flatMap(string -> string.commands().stream())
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
      return hasExtraOperands(advised)
          ? Optional.of(line + ": too many arguments")
          : Optional.empty();
    } catch (UsageError e) {
      return Optional.of(line + ": " + e.getMessage())
          .filter(error -> !OMITTED_VALUE.matcher(error).find());
    }
  }

  /** If a command takes no operands, a leading placeholder is the name of a flag. */
  private static boolean hasExtraOperands(AdvisedCommand advised) {
    List<String> operands = advised.arguments().operands();
    int allowed = advised.command().maxOperands();
    return operands.size() > allowed
        && !(allowed == 0 && operands.getFirst().equals(SourceString.PLACEHOLDER));
  }

  /** Whether the name of the command or of a flag is known only at run time. */
  private static boolean isComputed(String line) {
    List<String> words = List.of(line.strip().split(" +"));
    return Stream.concat(
            words.stream().limit(CommandCatalog.length(words)),
            words.stream().filter(word -> word.startsWith("--")))
        .anyMatch(word -> word.contains(SourceString.PLACEHOLDER));
  }
}
