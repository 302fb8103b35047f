package dev.swarm.core.operation.deploy;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.orchestration.canary.UpdateControl;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.CancelDeployRequest;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.RevisionSummary;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RollbackAccess;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.StackRevision;
import dev.swarm.v1.UpdateActionRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Handles {@code stack cancel}: ends a deploy, and pauses its updates or rolls the stack back. */
public final class DeployCancellation {
  private final CancelDeployRequest request;
  private final String stack;
  private final StagedCluster cluster;
  private final Instant now;

  private DeployCancellation(
      CancelDeployRequest request, Snapshot draft, Decision.Context context) {
    this.request = request;
    stack = request.getStack();
    cluster = new StagedCluster(stack, draft, context, Permissions.ALL);
    now = context.now();
  }

  /** The result is the status of the cancelled deploy or, with a rollback, of that rollback. */
  public static Decision<DeployStatus> cancel(CancelDeployRequest request) {
    return (draft, context) -> {
      var cancellation = new DeployCancellation(request, draft, context);
      try {
        DeployStatus status = DeployReport.of(cancellation.run(), List.of());
        return Verdict.accept(cancellation.cluster.changes(), snapshot -> status);
      } catch (RejectedException e) {
        return Verdict.reject(e.rejection());
      }
    };
  }

  /** Ends the deploy of a user who was removed. The updates that it has started continue. */
  static List<Change> ofRemovedUser(Deployment deploy, Snapshot draft, Decision.Context context) {
    Permissions user = Permissions.of(Principal.of(deploy.getUser()));
    return abandon(deploy, user, "The user who started the deploy was removed.", draft, context);
  }

  /**
   * Ends a deploy that was running when the restored backup was taken. It must not continue,
   * because its jobs may have run after the backup.
   */
  static List<Change> ofBackup(Deployment deploy, Snapshot draft, Decision.Context context) {
    String why = "The swarm was restored from a backup made during the deploy.";
    return abandon(deploy, Permissions.of(deploy, draft, context.now()), why, draft, context);
  }

  private static List<Change> abandon(
      Deployment deploy, Permissions user, String why, Snapshot draft, Decision.Context context) {
    StagedCluster cluster = new StagedCluster(deploy.getStack(), draft, context, user);
    Deployment ended =
        DeployRun.cancel(deploy, cluster, context.now()).toBuilder().addWarnings(why).build();
    return Stream.concat(
            cluster.changes().stream(),
            StoredDeploys.replace(draft, deploy.getStack(), Optional.of(ended)).stream())
        .toList();
  }

  private Deployment run() throws RejectedException {
    Deployment deploy = DeployControl.find(cluster.snapshot(), stack, request.getId());
    // The rollback's ID derives from the deploy's, so that a repeated request finds the rollback
    // instead of starting another.
    String rollback = "undo-" + deploy.getId();
    Optional<Deployment> repeated = DeployHistory.find(cluster.snapshot(), stack, rollback);
    if (request.getRollback() && repeated.isPresent()) {
      return repeated.get();
    }
    if (DeployReport.isActive(deploy)) {
      deploy = end(deploy);
    } else if (!deploy.getCancelled()) {
      throw refusal("it has already ended; see 'swarm stack status %s'".formatted(stack));
    }
    if (!request.getRollback()) {
      return deploy;
    }
    var restore =
        RollBackStackRequest.newBuilder()
            .setStack(stack)
            .setNumber(target(deploy))
            .setAccess(RollbackAccess.ROLLBACK_ACCESS_KEEP)
            .setTimeout(deploy.getTimeout())
            .build();
    var _ = cluster.submit(StackTakeovers.rollBack(restore, Optional.of(rollback)));
    return DeployControl.find(cluster.snapshot(), stack, rollback);
  }

  private Deployment end(Deployment deploy) throws RejectedException {
    Deployment.Builder ended = DeployRun.cancel(deploy, cluster, now).toBuilder();
    if (!request.getRollback()) {
      pauseUpdates(deploy).ifPresent(ended::addWarnings);
    }
    Deployment result = ended.build();
    return cluster.submit((draft, context) ->
        Verdict.accept(
            StoredDeploys.replace(draft, stack, Optional.of(result)), snapshot -> result));
  }

  /** Pauses the updates that the deploy has started, and returns what the user can do next. */
  private Optional<String> pauseUpdates(Deployment deploy) throws RejectedException {
    List<String> paused = new ArrayList<>();
    for (ServiceProgressRequest rollout : DeployReport.submitted(deploy).values()) {
      Service service = cluster.snapshot().services().get(new ServiceId(rollout.getServiceId()));
      if (service == null
          || ServiceConvergence.isReplaced(service, rollout.getRollout())
          || !replacesTasks(service)) {
        continue;
      }
      if (cluster.isFull()) {
        return Optional.of(
            "The stack is too large to pause all of its updates together: pause the others with"
                + " 'swarm service pause'.");
      }
      paused.addAll(
          cluster
              .submit(
                  UpdateControl.pause(
                      UpdateActionRequest.newBuilder()
                          .setServiceId(rollout.getServiceId())
                          .build()))
              .getServicesList());
    }
    return paused.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Paused the update of %s. Continue with 'swarm service resume', or undo the deploy with 'swarm stack cancel --rollback %s'."
                .formatted(String.join(", ", paused), stack));
  }

  private boolean replacesTasks(Service service) {
    return !service.mode().isJob()
        && (service.stable().isPresent()
            || UpdateRules.hasSlotsToUpdate(cluster.snapshot(), service));
  }

  /**
   * Returns the revision to which a cancellation rolls back: the newest one up to the deploy's
   * baseline. Failed revisions are skipped, unless the deploy has automatic rollback, whose
   * baseline contains only versions that have completed.
   */
  private long target(Deployment deploy) throws RejectedException {
    if (DeployReport.isRollback(deploy) && hasFailed(deploy.getBaseline())) {
      // The state before this rollback is a failed revision. Returning to an earlier one would not
      // undo the rollback, and could restore the very revision that it was restoring.
      throw refusal(
          "it is a rollback from revision %d, which did not complete; cancel it without --rollback"
              .formatted(deploy.getBaseline()));
    }
    return cluster.history().stream()
        .filter(each -> each.getNumber() <= deploy.getBaseline())
        .filter(each ->
            deploy.getRollbackOnFailure() || each.getStatus() != StackRevision.Status.FAILED)
        .mapToLong(RevisionSummary::getNumber)
        .max()
        .orElseThrow(() ->
            refusal("it has no completed revision to return to; cancel it without --rollback"));
  }

  private boolean hasFailed(long revision) {
    return cluster.history().stream()
        .anyMatch(each ->
            each.getNumber() == revision && each.getStatus() == StackRevision.Status.FAILED);
  }

  private RejectedException refusal(String why) {
    return new RejectedException(
        Refuse.precondition("cannot cancel the deploy of stack %s: %s".formatted(stack, why)));
  }
}
