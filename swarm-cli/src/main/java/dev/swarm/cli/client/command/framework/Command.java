package dev.swarm.cli.client.command.framework;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/**
 * The definition of a client command: its name, operands, flags and action.
 *
 * @param path the command's name, such as {@code node ls}
 * @param operands the operands as shown in the usage line
 * @param minOperands the minimum number of operands
 * @param maxOperands the maximum number of operands
 * @param flagsFirst whether everything after the first operand is an operand, flags included
 */
public record Command(
    String path,
    String operands,
    int minOperands,
    int maxOperands,
    String summary,
    List<Flag> flags,
    boolean flagsFirst,
    Action action) {
  public static final int ANY = Integer.MAX_VALUE;

  /** Runs a command and returns its exit code. */
  public interface Action {
    int run(CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
        throws IOException;
  }

  public static Command of(
      String path,
      String operands,
      int least,
      int most,
      String summary,
      List<Flag> flags,
      Action action) {
    return new Command(path, operands, least, most, summary, flags, false, action);
  }

  public Command withFlagsFirst() {
    return new Command(path, operands, minOperands, maxOperands, summary, flags, true, action);
  }

  public String usage() {
    return ("swarm " + path + (flags.isEmpty() ? "" : " [OPTIONS]") + " " + operands).strip();
  }
}
