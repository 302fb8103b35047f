package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.framework.RollbackAccessFlags;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.operation.deploy.DeployRun;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.RollBackStackResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Implements {@code swarm stack rollback}. */
public final class StackRollbackCommand {
  private StackRollbackCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(StackDeployRequest.waitFlags());
    flags.add(Flag.toggle("rerun-jobs", "Also restore jobs, which runs them again"));
    flags.add(DataPrompt.flag());
    flags.addAll(RollbackAccessFlags.flags());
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
    Duration timeout = StackDeployRequest.timeout(parsedFlags);
    StackRequests requests = new StackRequests(commandContext, stack.name());
    RollBackStackResponse rollback =
        DataPrompt.of(commandContext, parsedFlags)
            .send(
                RollbackAccessFlags.addTo(requests.target("rollback"), commandContext, parsedFlags),
                target ->
                    requests.rollBack(
                        revision.orElse(0), parsedFlags.on("rerun-jobs"), timeout, target));
    Deployment deploy = DeployRun.awaiting(stack.name(), rollback, timeout);
    return new DeployWatcher(commandContext, parsedFlags)
        .follow(DeployStatus.newBuilder().setDeployment(deploy).setSubmitted(true).build());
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
