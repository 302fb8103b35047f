package dev.swarm.cli.sim;

import dev.swarm.core.control.revision.StackMembers;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.Meta;
import dev.swarm.core.operation.deploy.DeployController.StackKey;
import dev.swarm.core.operation.deploy.DeployReport;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.Deployment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Alters the plans of the deploy controller, for {@link InjectedBug}. */
final class DeployBugInjector {
  private DeployBugInjector() {}

  static Plan withoutTimer(Key key, Plan plan) {
    return key instanceof StackKey ? new Plan(plan.commands(), Instant.MAX, plan.more()) : plan;
  }

  static Plan keepingParts(Plan plan) {
    return without(
        plan,
        change ->
            change instanceof Change.Remove remove && remove.kind() == StoredKinds.DEPLOY_PARTS);
  }

  /** Loses the service updates of a deploy in the given state. */
  static Plan losingUpdates(Snapshot now, Key key, Plan plan, Deployment.State state) {
    return deploy(now, key).filter(deploy -> deploy.getState() == state).isEmpty()
        ? plan
        : without(
            plan,
            change ->
                change instanceof Change.PutService put
                    && now.services().contains(put.service().id()));
  }

  /** Removes a service of the stack on behalf of the previous deploy. */
  static Plan rollingBackSuperseded(Snapshot now, Key key, Plan plan) {
    return deploy(now, key)
        .filter(deploy -> deploy.getEarlierCount() > 0 && !DeployReport.isActive(deploy))
        .flatMap(deploy -> StackMembers.services(now, deploy.getStack()).stream().findFirst())
        .map(service ->
            Plan.builder()
                .add(new Command.Make(new Change.RemoveService(service.id()), Cause.Plain.NONE))
                .build())
        .orElse(plan);
  }

  /** Drops a deploy's next step if it is of this kind. */
  static InjectedBug.PlanMutation skipping(DeployStep.Kind kind) {
    return (now, key, plan) ->
        deploy(now, key)
            .filter(
                deploy -> deploy.getPendingCount() > 0 && deploy.getPending(0).getKind() == kind)
            .map(deploy -> new Deploy(Meta.NONE, deploy.toBuilder().removePending(0).build()))
            .map(next ->
                Plan.builder()
                    .add(
                        new Command.Make(
                            new Change.Put<>(StoredKinds.DEPLOYS, next), Cause.Plain.NONE))
                    .build())
            .orElse(plan);
  }

  private static Optional<Deployment> deploy(Snapshot now, Key key) {
    return key instanceof StackKey(String stack)
        ? now.table(StoredKinds.DEPLOYS).find(stack).map(Deploy::deployment)
        : Optional.empty();
  }

  private static Plan without(Plan plan, Predicate<Change> lost) {
    List<Command> commands = new ArrayList<>();
    for (Command command : plan.commands()) {
      if (command instanceof Command.Draw(Command.Drawing sound, Cause cause)) {
        commands.add(
            new Command.Draw(
                (now, context) -> sound.draw(now, context).stream().filter(lost.negate()).toList(),
                cause));
      } else if (!(command instanceof Command.Make make && lost.test(make.change()))) {
        commands.add(command);
      }
    }
    return new Plan(commands, plan.wakeAt(), plan.more());
  }
}
