package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.operation.deploy.DeploySteps;
import dev.swarm.v1.DeployStep;

/** Prints what a deploy, a rollback or a rotation has done. */
public final class DeployStepPrinter {
  private DeployStepPrinter() {}

  public static void print(CommandContext context, String stack, DeployStep step) {
    String object = DeploySteps.noun(step) + " " + step.getName();
    String line =
        switch (step.getKind()) {
          case RESTORE -> "Rolling back stack " + stack + " to revision " + step.getVersion();
          case RELEASE_PORTS ->
              "Moving published ports from " + object + " to " + step.getSuccessor();
          case PRUNE -> "Removing " + object;
          case SERVICE, NETWORK, SECRET, CONFIG, VOLUME ->
              switch (step.getAction()) {
                case CREATED -> "Creating " + object;
                case UPDATED -> "Updating " + object + " (id: " + step.getId() + ")";
                case NEW_VERSION -> "Creating version " + step.getVersion() + " of " + object;
                case REMOVED -> "Removing unused " + object;
                case UNCHANGED, LABELS_UPDATED, UNRECOGNIZED -> "";
              };
          case WAIT, CONVERGE, BASELINE, RECORD, UNRECOGNIZED -> "";
        };
    if (!line.isEmpty()) {
      context.line(Printable.of(line));
    }
  }
}
