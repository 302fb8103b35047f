package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.ListRevisionsRequest;
import dev.swarm.v1.ListRevisionsResponse;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RemoveRevisionsRequest;
import dev.swarm.v1.RevisionSummary;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.StackRevision;
import java.util.List;
import java.util.OptionalLong;

/**
 * The operations on stack revisions. A stack consists of the services whose label {@code
 * com.docker.stack.namespace} has its name.
 */
@PublicApi
public final class Stacks {
  private final RevisionCalls calls;

  /**
   * The result of a rollback.
   *
   * @param restored the revision that was restored
   * @param recorded the revision that describes the result, to pass to {@link Stacks#finish}
   * @param rollouts the restored services
   * @param warnings what was not restored, such as jobs and rotated secrets
   */
  @PublicApi
  public record Rollback(
      long restored, OptionalLong recorded, List<Rollout> rollouts, List<String> warnings) {
    public Rollback {
      rollouts = List.copyOf(rollouts);
      warnings = List.copyOf(warnings);
    }
  }

  Stacks(RetryingManagerConnection connection) {
    this.calls = new RevisionCalls(connection);
  }

  /** Returns the stack's revisions, oldest first. */
  public List<RevisionSummary> history(String stack) {
    return list(stack).getRevisionsList();
  }

  /**
   * Records the stack's services as a new revision, unless they equal the newest revision.
   *
   * @return the revision that describes the services; empty if the stack has none
   */
  public OptionalLong record(String stack) {
    var request =
        RecordRevisionRequest.newBuilder()
            .setStack(stack)
            .setCause(StackRevision.Cause.DEPLOY)
            .build();
    return revision(calls.call(stub -> stub.recordRevision(request)).getNumber());
  }

  /**
   * Stores whether a revision's services converged. {@link #rollback(String)} skips failed
   * revisions.
   *
   * @throws NotFoundException if the revision does not exist
   */
  public void finish(String stack, long revision, boolean succeeded) {
    var request =
        FinishRevisionRequest.newBuilder()
            .setStack(stack)
            .setNumber(revision)
            .setSucceeded(succeeded)
            .build();
    var _ = calls.call(stub -> stub.finishRevision(request));
  }

  /**
   * Restores the newest revision that did not fail and differs from the stack's services. Jobs do
   * not run again.
   *
   * @throws NotFoundException if there is no such revision
   */
  public Rollback rollback(String stack) {
    // Fix the number first: a retry after a lost response would otherwise undo the rollback.
    long previous = list(stack).getPrevious();
    if (previous == 0) {
      throw new NotFoundException("stack " + stack + " has no revision to roll back to", null);
    }
    return rollback(stack, previous, false);
  }

  /**
   * Restores a revision: updates and creates its services, and removes the stack's other services
   * except system services.
   *
   * @param rerunJobs whether to restore jobs too, which runs them again; a retry after a lost
   *     response can run them twice
   * @throws NotFoundException if the revision does not exist
   * @throws IllegalArgumentException if {@code revision} is not positive
   */
  public Rollback rollback(String stack, long revision, boolean rerunJobs) {
    if (revision < 1) {
      throw new IllegalArgumentException("the revision must be positive, but is " + revision);
    }
    var request =
        RollBackStackRequest.newBuilder()
            .setStack(stack)
            .setNumber(revision)
            .setRerunJobs(rerunJobs)
            .build();
    RollBackStackResponse response = calls.call(stub -> stub.rollBackStack(request));
    return new Rollback(
        response.getRestored(),
        revision(response.getRecorded()),
        calls.rollouts(response.getServicesList()),
        response.getWarningsList());
  }

  /** Removes all revisions of a stack. Its services are not affected. */
  public void removeHistory(String stack) {
    var request = RemoveRevisionsRequest.newBuilder().setStack(stack).build();
    var _ = calls.call(stub -> stub.removeRevisions(request));
  }

  private ListRevisionsResponse list(String stack) {
    var request = ListRevisionsRequest.newBuilder().setStack(stack).build();
    return calls.call(stub -> stub.listRevisions(request));
  }

  private static OptionalLong revision(long number) {
    return number == 0 ? OptionalLong.empty() : OptionalLong.of(number);
  }
}
