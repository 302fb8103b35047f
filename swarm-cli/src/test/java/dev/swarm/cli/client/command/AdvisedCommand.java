package dev.swarm.cli.client.command;

import dev.swarm.cli.client.command.flag.CommandLineParser;
import dev.swarm.cli.client.command.flag.CommandLineParser.ParsedArguments;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.connection.context.EndpointSelector;
import dev.swarm.cli.terminal.Flag;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A command that a message advises, such as {@code 'swarm node rm w1'}, as the client parses it.
 */
public record AdvisedCommand(List<String> words, Command command, ParsedArguments arguments) {
  private static final Pattern QUOTED = Pattern.compile("'swarm ([^']+)'");

  /** Returns the commands of a message in their order, without the leading {@code swarm}. */
  public static List<String> in(String message) {
    return QUOTED.matcher(message).results().map(match -> match.group(1)).toList();
  }

  /**
   * Parses a command and its flags.
   *
   * @throws UsageError if the client does not know them
   */
  public static AdvisedCommand parse(String line) {
    List<String> all = List.of(line.strip().split(" +"));
    List<String> words = CommandLineParser.parse(EndpointSelector.FLAGS, true, all).operands();
    int length = CommandCatalog.length(words);
    String path = String.join(" ", words.subList(0, length));
    Command command =
        CommandCatalog.find(path)
            .or(() -> ServerCommandHelpCatalog.find(path))
            .orElseThrow(() -> UsageError.conflict("unknown command: swarm " + path));
    return new AdvisedCommand(
        all,
        command,
        CommandLineParser.parse(
            command.flags(), command.flagsFirst(), words.subList(length, words.size())));
  }

  public String path() {
    return command.path();
  }

  /** Returns the flags in the form {@code --name=value}, or {@code --name} for a switch. */
  public List<String> flags() {
    List<String> flags = new ArrayList<>();
    for (Flag flag : command.flags()) {
      for (String value : arguments.flags().all(flag.name())) {
        boolean bare = flag.kind() == Flag.Kind.SWITCH && value.equals("true");
        flags.add("--" + flag.name() + (bare ? "" : "=" + value));
      }
    }
    return flags;
  }

  @Override
  public String toString() {
    return "swarm " + String.join(" ", words);
  }
}
