package dev.swarm.cli.client.command;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.connection.context.EndpointSelector;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.HelpPageFormatter;
import java.util.ArrayList;
import java.util.List;

/** Builds the help text for the client, its command groups and its commands. */
final class HelpTextBuilder {
  private final HelpPageFormatter formatter;

  HelpTextBuilder(HelpPageFormatter formatter) {
    this.formatter = formatter;
  }

  String rootHelp() {
    StringBuilder page = new StringBuilder("Usage:  swarm [OPTIONS] COMMAND\n\n");
    page.append(formatter.paragraph("A cluster orchestrator for containers and processes"));
    int width = CommandCatalog.topLevelWords().stream().mapToInt(String::length).max().orElse(0);
    for (CommandCatalog.HelpSection helpSection : CommandCatalog.HELP_SECTIONS) {
      page.append('\n').append(helpSection.title()).append(":\n");
      formatter.columns(
          page,
          helpSection.words().stream()
              .map(word -> new String[] {word + " ".repeat(width - word.length()), summary(word)})
              .toList());
    }
    page.append("\nOptions:\n");
    formatter.columns(page, options());
    return page + footer("swarm");
  }

  private String footer(String prefix) {
    return "\n"
        + formatter.paragraph(
            "Run '" + prefix + " COMMAND --help' for more information on a command.");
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
        ? "Manage " + subject(word)
        : ServerCommandHelpCatalog.find(word).orElseGet(() -> CommandCatalog.get(word)).summary();
  }

  private static String subject(String group) {
    return switch (group) {
      case "compose" -> "Compose projects";
      case "proxy" -> "the HTTPS proxy and its certificates";
      default -> group + "s";
    };
  }

  String group(String group) {
    StringBuilder page =
        new StringBuilder(
            "Usage:  swarm " + group + " COMMAND\n\n" + summary(group) + "\n\nCommands:\n");
    return below(page, group);
  }

  private String below(StringBuilder page, String path) {
    List<String[]> rows = new ArrayList<>();
    for (String word : CommandCatalog.subcommands(path)) {
      rows.add(new String[] {word, CommandCatalog.get(path + " " + word).summary()});
    }
    formatter.columns(page, rows);
    return page + footer("swarm " + path);
  }

  String command(Command command) {
    String page =
        formatter.page(command.path(), command.usage(), command.summary(), command.flags());
    return CommandCatalog.subcommands(command.path()).isEmpty()
        ? page
        : below(new StringBuilder(page).append("\nCommands:\n"), command.path());
  }
}
