package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.DeployJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.operation.deploy.DeployReport;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.Progress;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** Implements {@code swarm stack status}, which attaches to a stack's newest deploy. */
public final class StackStatusCommand {
  private StackStatusCommand() {}

  public static Command command() {
    return Command.of(
        "stack status",
        "STACK",
        1,
        1,
        "Follow a stack's newest deploy, and exit with 1 if it fails",
        List.of(
            Flag.toggle("detach", "Print the deploy's state without waiting").withLetter('d'),
            Flag.toggle("quiet", "Wait without showing progress").withLetter('q')),
        StackStatusCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    String stack = StackResourceFetcher.named(operands.getFirst()).name();
    DeployStatus status = latest(context, stack);
    Progress progress = status.getProgress();
    String title =
        (DeployReport.isRollback(status.getDeployment()) ? "Rollback" : "Deploy")
            + " of stack "
            + stack
            + ": ";
    if (flags.on("detach")) {
      String state =
          status.getDeployment().getCancelled()
              ? "cancelled"
              : status.getDeployment().getState().name().toLowerCase(Locale.ROOT).replace('_', ' ');
      context.line(
          Printable.lines(
              title
                  + state
                  + (progress.getMessage().isEmpty() ? "" : "\n" + progress.getMessage())));
      return progress.getState() == Progress.State.FAILED ? 1 : 0;
    }
    DeployWatcher watcher = new DeployWatcher(context, flags);
    int code = watcher.follow(status);
    if (code == 0 && !watcher.awaitsUser()) {
      context.line(title + "succeeded");
    }
    return code;
  }

  private static DeployStatus latest(CommandContext context, String stack) throws IOException {
    try {
      return DeployJsonMappings.STATUS.readResponse(
          DeployStatus.class, context.api().get(RequestTarget.of("stacks", stack, "deploy")));
    } catch (DaemonErrorException e) {
      if (e.isUnknownRoute()) {
        throw new IOException(
            "this daemon does not store deploys; 'swarm stack ps %s' shows the stack's tasks"
                .formatted(stack),
            e);
      }
      throw e;
    }
  }
}
