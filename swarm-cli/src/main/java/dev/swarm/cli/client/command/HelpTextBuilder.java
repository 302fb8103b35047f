package dev.swarm.cli.client.command;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.context.EndpointSelector;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.HelpPageFormatter;
import java.util.ArrayList;
import java.util.List;

/** Builds the help text for the client, its command groups and its commands. */
final class HelpTextBuilder {
  private HelpTextBuilder() {}

  static String program() {
    StringBuilder page = new StringBuilder("Usage:  swarm [OPTIONS] COMMAND\n\n");
    page.append("A cluster orchestrator for containers and processes\n");
    int width = CommandCatalog.topLevelWords().stream().mapToInt(String::length).max().orElse(0);
    for (CommandCatalog.HelpSection helpSection : CommandCatalog.HELP_SECTIONS) {
      page.append('\n').append(helpSection.title()).append(":\n");
      HelpPageFormatter.columns(
          page,
          helpSection.words().stream()
              .map(word -> new String[] {word + " ".repeat(width - word.length()), summary(word)})
              .toList());
    }
    page.append("\nOptions:\n");
    HelpPageFormatter.columns(page, options());
    return page.append("\nRun 'swarm COMMAND --help' for more information on a command.\n")
        .toString();
  }

  /** Returns the flags that come before the command, each with its help. */
  static List<String[]> options() {
    List<String[]> rows = new ArrayList<>();
    for (Flag flag : EndpointSelector.FLAGS) {
      String letter = flag.letter() == '\0' ? "    " : "-" + flag.letter() + ", ";
      rows.add(
          new String[] {
            (letter + flag.display() + " " + flag.label()).stripTrailing(), flag.help()
          });
    }
    rows.add(new String[] {"-v, --version", "Print the version and quit"});
    return rows;
  }

  private static String summary(String word) {
    return CommandCatalog.GROUPS.contains(word)
        ? "Manage " + (word.equals("compose") ? "Compose project" : word) + "s"
        : ServerCommandHelpCatalog.find(word).orElseGet(() -> CommandCatalog.get(word)).summary();
  }

  static String group(String group) {
    StringBuilder page =
        new StringBuilder(
            "Usage:  swarm " + group + " COMMAND\n\n" + summary(group) + "\n\nCommands:\n");
    return below(page, group);
  }

  private static String below(StringBuilder page, String path) {
    List<String[]> rows = new ArrayList<>();
    for (String word : CommandCatalog.subcommands(path)) {
      rows.add(new String[] {word, CommandCatalog.get(path + " " + word).summary()});
    }
    HelpPageFormatter.columns(page, rows);
    return page.append(
            "\nRun 'swarm " + path + " COMMAND --help' for more information on a command.\n")
        .toString();
  }

  static String command(Command command) {
    String page = HelpPageFormatter.of(command.usage(), command.summary(), command.flags());
    return CommandCatalog.subcommands(command.path()).isEmpty()
        ? page
        : below(new StringBuilder(page).append("\nCommands:\n"), command.path());
  }
}
