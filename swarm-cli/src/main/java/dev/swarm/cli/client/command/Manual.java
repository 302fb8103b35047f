package dev.swarm.cli.client.command;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.config.Build;
import dev.swarm.cli.config.DaemonOption;
import dev.swarm.cli.terminal.CommandExamples;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Generates man pages from the help texts at build time: {@code swarm.1}, and one page per command,
 * such as {@code swarm-node-ls.1}.
 */
public final class Manual {
  private static final List<String> OF_NODES = List.of("daemon", "dashboard", "demo");

  private Manual() {}

  /** Writes the man pages into the directory {@code arguments[0]}. */
  public static void main(String[] arguments) throws IOException {
    Path folder = Files.createDirectories(Path.of(arguments[0]));
    for (Map.Entry<String, String> page : pages().entrySet()) {
      Files.writeString(folder.resolve(page.getKey()), page.getValue());
    }
  }

  static Map<String, String> pages() {
    Map<String, String> pages = new TreeMap<>();
    List<Command> commands = commands();
    for (Command command : commands) {
      pages.put(name(command) + ".1", page(command));
    }
    pages.put("swarm.1", rootPage(commands));
    return pages;
  }

  static List<Command> commands() {
    return Stream.concat(
            CommandCatalog.PATHS.stream().map(CommandCatalog::get),
            OF_NODES.stream().map(path -> ServerCommandHelpCatalog.find(path).orElseThrow()))
        .sorted(Comparator.comparing(Command::path))
        .toList();
  }

  private static String name(Command command) {
    return "swarm-" + command.path().replace(' ', '-');
  }

  private static String rootPage(List<Command> commands) {
    RoffBuilder page =
        new RoffBuilder("swarm", "a cluster orchestrator for containers and processes");
    page.section("SYNOPSIS").text("swarm [OPTIONS] COMMAND");
    page.section("COMMANDS");
    for (Command command : commands) {
      page.item("swarm " + command.path(), command.summary() + ", see " + name(command) + "(1)");
    }
    page.section("OPTIONS");
    HelpTextBuilder.options().forEach(row -> page.item(row[0].strip(), row[1]));
    page.section("ENVIRONMENT").item("SWARM_HOST", "Daemon to connect to if --host is not given");
    return page.toString();
  }

  private static String page(Command command) {
    RoffBuilder page = new RoffBuilder(name(command), command.summary());
    page.section("SYNOPSIS").text(command.usage());
    List<Flag> flags = new ArrayList<>(command.flags());
    flags.sort(Comparator.comparing(Flag::name));
    if (!flags.isEmpty()) {
      page.section("OPTIONS");
    }
    for (Flag flag : flags) {
      String letter = flag.letter() == '\0' ? "" : "-" + flag.letter() + ", ";
      page.item((letter + flag.display() + " " + flag.label()).strip(), flag.help());
    }
    if (command.path().equals("daemon")) {
      sources(page);
    }
    CommandExamples.of(command.path()).ifPresent(line -> page.section("EXAMPLES").text(line));
    page.section("SEE ALSO").text("swarm(1)");
    return page.toString();
  }

  private static void sources(RoffBuilder page) {
    page.section("FILES");
    page.item("/etc/swarm/daemon.yaml", "Daemon options, named like their flags");
    page.item("/etc/swarm/daemon.d/*.yaml", "Overrides, applied in name order");
    page.section("ENVIRONMENT")
        .text("Environment variables override files, and flags override both.");
    for (DaemonOption option : DaemonOption.values()) {
      page.item(option.variable(), option.flag().display());
    }
    page.section("SIGNALS").item("SIGHUP", "Reload the options that do not require a restart");
  }

  /** Builds a page in the roff format of man(7). */
  private static final class RoffBuilder {
    private final StringBuilder page = new StringBuilder();

    RoffBuilder(String name, String summary) {
      page.append(".TH \"%s\" 1 \"\" \"%s\" \"Swarm\"\n".formatted(name, "swarm " + Build.VERSION));
      section("NAME").page.append(plain(name)).append(" \\- ").append(plain(summary)).append('\n');
    }

    RoffBuilder section(String title) {
      page.append(".SH \"").append(title).append("\"\n");
      return this;
    }

    void text(String text) {
      page.append(plain(text)).append('\n');
    }

    void item(String term, String text) {
      page.append(".TP\n\\fB")
          .append(plain(term))
          .append("\\fR\n")
          .append(plain(text))
          .append('\n');
    }

    /**
     * Escapes text for roff, so that hyphens stay ASCII and a leading dot does not start a
     * directive.
     */
    private static String plain(String text) {
      String safe = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq");
      return safe.startsWith(".") ? "\\&" + safe : safe;
    }

    @Override
    public String toString() {
      return page.toString();
    }
  }
}
