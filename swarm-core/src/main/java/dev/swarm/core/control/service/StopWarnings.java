package dev.swarm.core.control.service;

import dev.swarm.core.control.service.SpecChange.Origin;
import dev.swarm.core.control.task.TaskViews;
import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.v1.Canary;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.Deployment;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Warns if a stop, a start or a restart does not have the effect that its user expects. */
final class StopWarnings {
  private StopWarnings() {}

  static List<String> of(SpecChange change, Service old) {
    return Stream.of(
            ofIdleRollback(change, old),
            ofUnfinishedUpdate(change, old),
            ofRunningDeploy(change, old),
            ofDownNode(change, old),
            ofAnonymousVolumes(change, old))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<String> ofDownNode(SpecChange change, Service old) {
    if (!stops(change, old)) {
      return Optional.empty();
    }
    return TaskViews.of(change.state(), old.id())
        .filter(Task::occupiesNode)
        .flatMap(task -> change.state().nodes().find(task.node()).filter(Node::isDown).stream())
        .map(Node::name)
        .sorted()
        .findFirst()
        .map(node ->
            "service %s may still run on node %s, which is down".formatted(old.name(), node));
  }

  private static Optional<String> ofIdleRollback(SpecChange change, Service old) {
    return change.origin() == Origin.ROLLBACK
            && change.spec().equals(old.spec())
            && old.previous().filter(StoppedServices::isStopped).isPresent()
        ? Optional.of(
            "the rollback of service %s changes nothing, because its last change was a start: for an earlier version, roll back its project"
                .formatted(old.name()))
        : Optional.empty();
  }

  private static Optional<String> ofUnfinishedUpdate(SpecChange change, Service old) {
    if (!stops(change, old) && !onlyRestarts(change, old)) {
      return Optional.empty();
    }
    // An update whose canaries wait is paused too, although nothing has failed.
    if (awaitsPromotion(old)) {
      String outcome =
          stops(change, old)
              ? "the next start runs both versions again"
              : "this restarts only the canaries";
      return Optional.of(
          "a canary awaits promotion in service %s, so %s: promote it or roll it back first"
              .formatted(old.name(), outcome));
    }
    return reliesOnEarlierTasks(change, old)
        ? Optional.of(
            "the last update of service %s failed, and this ends the tasks that still run its earlier version: roll it back first"
                .formatted(old.name()))
        : Optional.empty();
  }

  private static Optional<String> ofRunningDeploy(SpecChange change, Service old) {
    return stops(change, old) && awaitsDeploy(change, old)
        ? Optional.of(
            "a deploy is in progress, and will start service %s again unless you cancel it"
                .formatted(old.name()))
        : Optional.empty();
  }

  /** Only a Compose project and a single replica have anonymous volumes that outlast a task. */
  private static Optional<String> ofAnonymousVolumes(SpecChange change, Service old) {
    return stops(change, old)
            && !ProjectLabels.isProject(old.spec().getAnnotations())
            && !AnonymousVolumeRule.covers(change.state(), old)
        ? Optional.of(
            "service %s is not in a Compose project, so a stop deletes its anonymous volumes, including those of its image's VOLUME instructions"
                .formatted(old.name()))
        : Optional.empty();
  }

  private static boolean stops(SpecChange change, Service old) {
    return StoppedServices.isStopped(change.spec()) && !StoppedServices.isStopped(old.spec());
  }

  /** A declaration's retry changes the same field, but is a new attempt at the update. */
  private static boolean onlyRestarts(SpecChange change, Service old) {
    TaskSpec before = old.spec().getTask();
    return change.origin().isRequested()
        && !change.isDeclared()
        && change
            .spec()
            .getTask()
            .equals(before.toBuilder().setForceUpdate(before.getForceUpdate() + 1).build());
  }

  private static boolean awaitsPromotion(Service service) {
    return service.stable().isPresent()
        && UpdateRules.status(service).getCanary().getPhase() != Canary.Phase.FAILED;
  }

  private static boolean reliesOnEarlierTasks(SpecChange change, Service service) {
    return service
            .updateStatus()
            .filter(status -> status.getState() == UpdateStatus.UpdateState.PAUSED)
            .filter(status -> !status.getPausedOnRequest())
            .isPresent()
        && TaskViews.of(change.state(), service.id())
            .anyMatch(task ->
                task.state() == TaskState.RUNNING && !task.template().runsLike(service.template()));
  }

  private static boolean awaitsDeploy(SpecChange change, Service service) {
    return change
        .state()
        .table(StoredKinds.DEPLOYS)
        .find(StackLabel.of(service.spec().getAnnotations()))
        .stream()
        .filter(deploy -> deploy.deployment().getState() == Deployment.State.RUNNING)
        .flatMap(deploy -> deploy.deployment().getPendingList().stream())
        .anyMatch(step ->
            step.getKind() == DeployStep.Kind.SERVICE && step.getName().equals(service.name()));
  }
}
