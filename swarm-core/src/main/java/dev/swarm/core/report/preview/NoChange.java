package dev.swarm.core.report.preview;

import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.RolloutHistory;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.operation.deploy.DeployReport;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewedOperation;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes requests that would leave everything as it is. The dashboard does not send those, so
 * any change that is not listed here counts.
 */
final class NoChange {
  private NoChange() {}

  static boolean isOutcomeOf(PreviewRequest request, Snapshot before, List<Change> changes) {
    return request.getOperationsList().stream().noneMatch(NoChange::actsOnANode)
        && changes.stream().allMatch(change -> isIdle(before, change));
  }

  /** A node carries these out, even if the managers' state stays the same. */
  private static boolean actsOnANode(PreviewedOperation operation) {
    return operation.hasRemoveVolume() || operation.hasResolveVolume();
  }

  private static boolean isIdle(Snapshot before, Change change) {
    return switch (change) {
      case Change.PutService(Service service) ->
          before.services().find(service.id()).filter(old -> runsAlike(old, service)).isPresent();
      case Change.PutNode(Node node) ->
          before
              .nodes()
              .find(node.id())
              .filter(old -> old.equals(node.withMeta(old.meta())))
              .isPresent();
      case Change.Put<?> put -> isIdle(before, put);
      // These only record the request in the stack's history.
      case Change.PutStackRevision _, Change.RemoveStackRevision _ -> true;
      default -> false;
    };
  }

  private static <T> boolean isIdle(Snapshot before, Change.Put<T> put) {
    return switch (put.object()) {
      case RolloutHistory _ -> true;
      // A rollback always stores a deploy, which matters only if it ends a running one.
      case Deploy deploy ->
          before.table(StoredKinds.DEPLOYS).find(deploy.id()).stream()
              .noneMatch(old -> DeployReport.isActive(old.deployment()));
      default -> put.kind().isStored(before, put.object());
    };
  }

  /** An update to the same spec still runs a job again, and resumes a paused update. */
  private static boolean runsAlike(Service old, Service next) {
    return old.spec().equals(next.spec())
        && !Schedule.runsOnChange(next.spec())
        && old.specVersion() == next.specVersion()
        && old.job().equals(next.job())
        && unfinishedUpdate(old).equals(unfinishedUpdate(next));
  }

  private static Optional<UpdateStatus> unfinishedUpdate(Service service) {
    return service
        .updateStatus()
        .filter(status -> status.getState() != UpdateState.COMPLETED)
        .filter(status -> status.getState() != UpdateState.ROLLBACK_COMPLETED);
  }
}
