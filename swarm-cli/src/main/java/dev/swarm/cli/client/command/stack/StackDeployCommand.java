package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.core.text.Printable;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/** Implements {@code swarm stack deploy}. */
public final class StackDeployCommand {
  private final CommandContext commandContext;
  private final ParsedFlags parsedFlags;
  private final StackDeployRequest request;
  private final StackRevisionClient revisions;

  private StackDeployCommand(
      CommandContext commandContext, ParsedFlags parsedFlags, StackDeployRequest request) {
    this.commandContext = commandContext;
    this.parsedFlags = parsedFlags;
    this.request = request;
    this.revisions = new StackRevisionClient(commandContext, request.stack());
  }

  public static Command command() {
    return Command.of(
        "stack deploy",
        "STACK",
        1,
        1,
        "Deploy a stack, or update it",
        StackDeployRequest.flags(),
        StackDeployCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    StackWaiter waiter = StackWaiter.of(commandContext, parsedFlags);
    StackDeployRequest request =
        StackDeployRequest.read(commandContext, parsedFlags, operands.getFirst());
    return new StackDeployCommand(commandContext, parsedFlags, request).deploy(waiter);
  }

  private int deploy(StackWaiter waiter) throws IOException {
    StackPlan plan = new StackPlanner(commandContext, request).plan();
    OptionalLong baseline = revisions.recordBaseline();
    boolean rollsBack = parsedFlags.on("rollback-on-failure");
    if (rollsBack && !revisions.available()) {
      throw new IOException(
          ("cannot deploy stack %s with --rollback-on-failure: the managers keep no revisions of"
                  + " it; upgrade all managers, or deploy without the flag")
              .formatted(request.stack().name()));
    }
    StackDeployer deployer = new StackDeployer(commandContext, plan, waiter, request.withAuth());
    List<JsonNode> removedLast = rollsBack ? PruneOrder.removedLast(plan) : List.of();
    List<String> failures = submit(deployer, removedLast);
    OptionalLong revision = removedLast.isEmpty() ? revisions.recordDeploy() : OptionalLong.empty();
    if (failures.isEmpty() && parsedFlags.on("detach")) {
      return 0;
    }
    if (failures.isEmpty()) {
      failures = deployer.await();
    }
    if (!removedLast.isEmpty()) {
      if (failures.isEmpty()) {
        StackRmCommand.removeAll(commandContext, "services", removedLast);
      }
      revision = revisions.recordDeploy();
    }
    // A failed deploy that changed nothing must not mark the running revision as failed.
    if (failures.isEmpty() || !revision.equals(baseline)) {
      revisions.finish(revision, failures.isEmpty());
    }
    if (failures.isEmpty()) {
      return 0;
    }
    if (rollsBack) {
      rollBack(
          baseline, revision, Printable.of(failures.getFirst().lines().findFirst().orElse("")));
    }
    return 1;
  }

  /** A rejected request leaves the stack half deployed, so it counts as a failed deploy. */
  private List<String> submit(StackDeployer deployer, List<JsonNode> kept) {
    try {
      return deployer.submit(kept);
    } catch (IOException e) {
      CommandContext.report(commandContext.err(), e);
      return List.of(String.valueOf(e.getMessage()));
    }
  }

  private void rollBack(OptionalLong baseline, OptionalLong failed, String cause)
      throws IOException {
    String stack = request.stack().name();
    if (baseline.isEmpty()) {
      commandContext.warn(
          ("Stack %s is new, so there is no revision to roll back to. Fix it and deploy again, or"
                  + " remove it with 'swarm stack rm %s'.")
              .formatted(stack, stack));
      return;
    }
    StackRevisionClient.Rollback rollback = revisions.rollBack(baseline, false);
    // A new waiter gives the rollback the full timeout.
    boolean converged = StackWaiter.of(commandContext, parsedFlags).await(rollback.services()) == 0;
    // If only jobs changed, the rollback restores nothing and the failed revision stays current.
    if (!rollback.recorded().equals(failed)) {
      revisions.finish(rollback.recorded(), converged);
    }
    commandContext.warn(
        "Stack %s was rolled back to revision %d%s. The deploy failed: %s"
            .formatted(
                stack, rollback.restored(), converged ? "" : ", but has not converged", cause));
  }
}
