package dev.swarm.core.operation.deploy;

import dev.swarm.core.control.revision.StackRevisionControl;
import dev.swarm.core.control.revision.StagedChanges;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.RemoveRevisionsRequest;
import dev.swarm.v1.RemoveRevisionsResponse;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RollBackStackResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Handles the requests that change a whole stack without being a deploy. Like a newer deploy, each
 * ends the stack's running deploy, which then takes no further step and never rolls back.
 */
public final class StackTakeovers {
  private StackTakeovers() {}

  /** Ends the running deploy for a client that is about to deploy the stack itself. */
  public static Decision<Boolean> supersede(String stack) {
    return (draft, context) ->
        Verdict.accept(
            StoredDeploys.find(draft, stack)
                .filter(DeployReport::isActive)
                .map(deploy ->
                    deploy.toBuilder().clearPending().setState(Deployment.State.SUPERSEDED))
                .map(ended -> StoredDeploys.replace(draft, stack, Optional.of(ended.build())))
                .orElse(List.of()),
            snapshot -> true);
  }

  /** Restores a revision, and stores a deploy that waits for the restored services. */
  public static Decision<RollBackStackResponse> rollBack(RollBackStackRequest request) {
    return rollBack(request, Optional.empty());
  }

  public static Decision<RollBackStackResponse> rollBack(
      RollBackStackRequest request, Optional<String> deployId) {
    return (draft, context) -> {
      StagedChanges staged = new StagedChanges(draft, context);
      try {
        DeployRequests.checkTimeout(request.getTimeout());
        RollBackStackResponse restored = staged.submit(StackRevisionControl.rollBack(request));
        String id =
            await(request, deployId.orElseGet(context.ids()::next), restored, staged, context);
        RollBackStackResponse reply = restored.toBuilder().setDeployId(id).build();
        return Verdict.accept(staged.changes(), snapshot -> reply);
      } catch (RejectedException e) {
        return Verdict.reject(e.rejection());
      }
    };
  }

  /** Returns the ID of the deploy that waits for the rollback. */
  private static String await(
      RollBackStackRequest request,
      String id,
      RollBackStackResponse restored,
      StagedChanges staged,
      Decision.Context context) {
    String stack = request.getStack();
    Snapshot state = staged.snapshot();
    Deployment deploy =
        DeployRun.awaiting(stack, restored, Durations.toJava(request.getTimeout())).toBuilder()
            .setId(id)
            .setBaseline(restored.getBaseline())
            .setStartVersion(context.index())
            .setStartedAt(Durations.toWire(context.now()))
            .setTimedFrom(Durations.toWire(context.now()))
            .addAllEarlier(DeployHistory.inherited(state, stack))
            .build();
    StoredDeploys.replace(state, stack, Optional.of(deploy)).forEach(staged::add);
    return deploy.getId();
  }

  /** Removes a stack's revisions and its deploy, as the first step of removing the stack. */
  public static Decision<RemoveRevisionsResponse> forget(RemoveRevisionsRequest request) {
    return (draft, context) -> {
      Verdict<RemoveRevisionsResponse> verdict =
          StackRevisionControl.remove(request).decide(draft, context);
      if (verdict instanceof Verdict.Accepted<RemoveRevisionsResponse> accepted
          && StoredDeploys.find(draft, request.getStack()).isPresent()) {
        List<Change> changes = new ArrayList<>(accepted.changes());
        changes.addAll(StoredDeploys.replace(draft, request.getStack(), Optional.empty()));
        return Verdict.accept(changes, accepted.reply());
      }
      return verdict;
    };
  }
}
