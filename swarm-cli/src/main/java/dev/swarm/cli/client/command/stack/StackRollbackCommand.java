package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.deploy.StackNamespace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Implements {@code swarm stack rollback}. */
public final class StackRollbackCommand {
  private StackRollbackCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(StackWaiter.flags());
    flags.add(Flag.toggle("rerun-jobs", "Also restore jobs, which runs them again"));
    return Command.of(
        "stack rollback",
        "STACK [REVISION]",
        1,
        2,
        "Return a stack to an earlier revision",
        List.copyOf(flags),
        StackRollbackCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    StackNamespace stack = StackResourceFetcher.named(operands.getFirst());
    OptionalLong revision = revision(operands);
    StackWaiter waiter = StackWaiter.of(commandContext, parsedFlags);
    StackRevisionClient revisions = new StackRevisionClient(commandContext, stack);
    StackRevisionClient.Rollback rollback =
        revisions.rollBack(revision, parsedFlags.on("rerun-jobs"));
    if (parsedFlags.on("detach")) {
      return 0;
    }
    int code = waiter.await(rollback.services());
    revisions.finish(rollback.recorded(), code == 0);
    return code;
  }

  /** Parses the optional second operand. */
  static OptionalLong revision(List<String> operands) {
    if (operands.size() < 2) {
      return OptionalLong.empty();
    }
    String text = operands.get(1);
    if (!text.matches("[1-9][0-9]{0,17}")) {
      throw UsageError.conflict(
          "invalid revision \"" + text + "\": expected a number from 'swarm stack history'");
    }
    return OptionalLong.of(Long.parseLong(text));
  }
}
