package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.DeployJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.v1.DeployStatus;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm stack cancel}. */
public final class StackCancelCommand {
  private StackCancelCommand() {}

  public static Command command() {
    return Command.of(
        "stack cancel",
        "STACK",
        1,
        1,
        "Stop a stack's running deploy, and pause the updates that it has started",
        List.of(
            Flag.toggle("rollback", "Return the stack to its state before the deploy"),
            Flag.toggle("detach", "Do not wait for the rollback").withLetter('d'),
            Flag.toggle("quiet", "Wait without showing progress").withLetter('q')),
        StackCancelCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    String stack = StackResourceFetcher.named(operands.getFirst()).name();
    boolean rollback = flags.on("rollback");
    RequestTarget target =
        RequestTarget.of("stacks", stack, "cancel").with("rollback", Boolean.toString(rollback));
    DeployStatus status =
        DeployJsonMappings.STATUS.readResponse(
            DeployStatus.class, context.api().post(target, null));
    context.line("Cancelled the deploy of stack " + stack);
    if (rollback) {
      return new DeployWatcher(context, flags).follow(status);
    }
    status.getDeployment().getWarningsList().forEach(context::warn);
    return 0;
  }
}
