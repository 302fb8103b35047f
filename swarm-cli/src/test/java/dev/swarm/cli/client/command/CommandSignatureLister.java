package dev.swarm.cli.client.command;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.terminal.Flag;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Lists the client's commands, aliases, operand counts and flags, one fact per line. */
public final class CommandSignatureLister {
  /** The catalog resolves aliases but does not list them. */
  private static final List<String> ALIASES = List.of("list", "remove", "up", "down");

  private static final int OPERANDS_LISTED = 3;

  private CommandSignatureLister() {}

  public static SortedSet<String> current() {
    SortedSet<String> lines = new TreeSet<>();
    for (String path : CommandCatalog.PATHS) {
      Command command = CommandCatalog.get(path);
      IntStream.rangeClosed(command.minOperands(), Math.min(command.maxOperands(), OPERANDS_LISTED))
          .forEach(count -> lines.add(path + " with " + count + " operands"));
      command.flags().forEach(flag -> lines.addAll(of(path, flag)));
      for (String alias : ALIASES) {
        String other = path.replaceFirst("[^ ]+$", alias);
        CommandCatalog.find(other).ifPresent(found -> lines.add(other + " is " + found.path()));
      }
    }
    return lines;
  }

  public static SortedSet<String> of(String command, Flag flag) {
    String name = command + " " + flag.display();
    SortedSet<String> lines = new TreeSet<>();
    lines.add(flag.kind() == Flag.Kind.SWITCH ? name : name + " VALUE");
    if (flag.kind() == Flag.Kind.LIST) {
      lines.add(name + " repeats");
    }
    if (flag.letter() != '\0') {
      lines.add(name + " is -" + flag.letter());
    }
    flag.choices().forEach(choice -> lines.add(name + "=" + choice));
    return lines;
  }
}
