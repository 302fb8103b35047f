package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.compose.ComposeCompatibility;
import dev.swarm.cli.client.command.compose.ComposeInvocation;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.cli.terminal.FlagScanner;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks that each command and flag in Docker Compose's help is accepted, or refused with advice.
 */
@NeedsDockerCompose
final class ComposeHelpIT {
  private static final Pattern COMMAND = Pattern.compile("(?m)^  ([a-z]+)  ");
  private static final Pattern FLAG =
      Pattern.compile("(?m)^  (?:(-\\w),|   ) (--[\\w-]+)( \\w+)?  ");

  @Test
  void everyCommandAndFlagIsAcceptedOrRefusedWithAnAlternative() {
    String root = ExternalCommands.run(List.of("docker-compose", "--help")).ok();
    List<String> verbs = COMMAND.matcher(root).results().map(match -> match.group(1)).toList();
    assertTrue(verbs.containsAll(List.of("up", "watch")), root);
    List<String> problems = new ArrayList<>();
    for (String verb : verbs) {
      String path = "compose " + verb;
      if (CommandCatalog.find(path).isPresent()) {
        check(root, "compose %s " + verb, problems);
        check(
            ExternalCommands.run(List.of("docker-compose", verb, "--help")).ok(),
            path + " %s",
            problems);
      } else if (ComposeCompatibility.refusal(path).isEmpty()) {
        problems.add(path);
      }
    }
    assertEquals(List.of(), problems);
  }

  private static void check(String help, String line, List<String> problems) {
    List<MatchResult> flags = FLAG.matcher(help).results().toList();
    assertFalse(flags.isEmpty(), help);
    for (MatchResult flag : flags) {
      String value = flag.group(3) == null ? "" : " 1";
      Optional<List<String>> byName =
          parse(line.formatted(flag.group(2) + value), problems, _ -> {});
      if (flag.group(1) != null) {
        String words = line.formatted(flag.group(1) + value);
        List<String> warnings = new ArrayList<>();
        Optional<List<String>> byLetter = parse(words, problems, warnings::add);
        if (words.equals("compose run -p 1")) {
          // Version 0.2 took this as the project's name, so it gets advice instead of a refusal.
          assertEquals(Optional.of(List.of("--project-name=1", "--")), byLetter);
          assertTrue(warnings.toString().contains("--publish 1"), warnings::toString);
        } else if (byLetter.isPresent() && !byLetter.equals(byName)) {
          problems.add(words + ": the letter stands for another flag");
        }
      }
    }
  }

  /** Returns the arguments that the command gets, unless they are refused. */
  private static Optional<List<String>> parse(
      String line, List<String> problems, Consumer<String> warnings) {
    List<String> words = ComposeInvocation.subcommandFirst(List.of(line.split(" ", -1)));
    Command command = CommandCatalog.find("compose " + words.get(1)).orElseThrow();
    try {
      List<String> own =
          ComposeCompatibility.translate(
              command, command.flags(), words.subList(2, words.size()), warnings);
      assertEquals(
          List.of(), FlagScanner.scan(command.flags(), false, own, (_, _) -> {}).operands(), line);
      return Optional.of(own);
    } catch (UsageError e) {
      if (!String.valueOf(e.getMessage()).matches(".* does not support -\\S+: .+")) {
        problems.add(line + ": " + e.getMessage());
      }
      return Optional.empty();
    }
  }
}
