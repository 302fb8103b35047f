package dev.swarm.core.control.revision;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.service.PortHandover;
import dev.swarm.core.model.Service;
import dev.swarm.core.progress.Rollouts;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.ListRevisionsRequest;
import dev.swarm.v1.ListRevisionsResponse;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RecordRevisionResponse;
import dev.swarm.v1.RemoveRevisionsRequest;
import dev.swarm.v1.RemoveRevisionsResponse;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.ServiceRollout;
import dev.swarm.v1.StackRevision;
import dev.swarm.v1.StackRevision.Cause;
import dev.swarm.v1.StackRevision.Status;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Handles requests to record, list, remove and restore the revisions of a stack. */
public final class StackRevisionControl {
  private StackRevisionControl() {}

  public static Decision<RecordRevisionResponse> record(RecordRevisionRequest request) {
    String stack = request.getStack();
    Cause cause = request.getCause();
    return Refuse.unless(
        Checks.refuseIf(
            cause != Cause.BASELINE && cause != Cause.DEPLOY,
            "the cause of a revision must be baseline or deploy"),
        () -> staged(stack, staged -> record(staged, request)));
  }

  private static Verdict<RecordRevisionResponse> record(
      StagedChanges staged, RecordRevisionRequest request) {
    String stack = request.getStack();
    Cause cause = request.getCause();
    if (cause == Cause.BASELINE) {
      RevisionRecorder.interrupt(staged, stack, ServiceRollout.Outcome.SUPERSEDED);
    }
    List<ServiceSpec> specs =
        StackMembers.services(staged.snapshot(), stack).stream()
            .map(each ->
                cause == Cause.BASELINE
                    ? baseline(staged, each, request.getCompletedOnly())
                    : each.spec())
            .toList();
    OptionalLong number =
        RevisionRecorder.record(
            staged, StackRevision.newBuilder().setStack(stack).setCause(cause), specs);
    if (number.isEmpty()) {
      return Verdict.reject(
          Refuse.precondition(
              "the service specs of stack %s exceed %d KiB: split the stack"
                  .formatted(stack, RevisionRecorder.BYTES_MAX >> 10)));
    }
    if (cause == Cause.BASELINE && !request.getCompletedOnly()) {
      RevisionRecorder.interrupt(staged, stack, ServiceRollout.Outcome.SUPERSEDED);
    }
    RevisionRecorder.trim(staged, stack, 0);
    RevisionRecorder.removeAbandoned(staged, stack);
    return pruneAndAccept(staged, stack, number.getAsLong());
  }

  /**
   * Returns the spec to record for a service in the baseline, the revision that a failed deploy
   * returns to. A service with canaries gets its last completed spec, so that a rollback does not
   * promote them. With {@code completedOnly}, so does a service other than a job whose update is
   * unfinished or has failed, so that a rollback does not spread that version.
   */
  private static ServiceSpec baseline(
      StagedChanges staged, Service service, boolean completedOnly) {
    if (service.stable().isEmpty() && (!completedOnly || service.mode().isJob())) {
      return service.spec();
    }
    return new Rollouts(staged.snapshot(), service, staged.now())
        .fallback()
        .map(spec -> PortHandover.withAvailablePorts(staged.snapshot(), service, spec))
        .orElse(service.spec());
  }

  /** Stores a revision's outcome. A revision that has succeeded once is never marked as failed. */
  public static Decision<RecordRevisionResponse> finish(FinishRevisionRequest request) {
    String stack = request.getStack();
    Status status = request.getSucceeded() ? Status.SUCCEEDED : Status.FAILED;
    return staged(
        stack,
        staged -> {
          Optional<StackRevision> found = find(staged.snapshot(), stack, request.getNumber());
          if (found.isEmpty()) {
            return Verdict.reject(notFound(staged.snapshot(), stack, request.getNumber()));
          }
          StackRevision revision = found.get();
          if (revision.getStatus() != Status.SUCCEEDED && revision.getStatus() != status) {
            StackRevision.Builder ended =
                revision.toBuilder().setStatus(status).clearInterruption();
            if (request.getSucceeded()) {
              dropCanaries(staged, ended);
            } else if (request.getInterruption() == ServiceRollout.Outcome.ABORTED
                || request.getInterruption() == ServiceRollout.Outcome.SUPERSEDED) {
              ended.setInterruption(request.getInterruption());
            }
            staged.add(new Change.PutStackRevision(ended.build()));
          }
          return pruneAndAccept(staged, stack, revision.getNumber());
        });
  }

  /**
   * Records the last completed spec of each service that still has canaries. A deploy can succeed
   * in that state, because it does not wait for the stack's services that its file omits.
   */
  private static void dropCanaries(StagedChanges staged, StackRevision.Builder revision) {
    for (int i = 0; i < revision.getServicesCount(); i++) {
      ServiceSpec spec = revision.getServices(i);
      revision.setServices(
          i,
          staged
              .snapshot()
              .serviceNamed(spec.getAnnotations().getName())
              .filter(
                  live -> live.stable().isPresent() && live.spec().getTask().equals(spec.getTask()))
              .map(live -> baseline(staged, live, true))
              .orElse(spec));
    }
  }

  private static Verdict<RecordRevisionResponse> pruneAndAccept(
      StagedChanges staged, String stack, long number) {
    return staged.accept(
        RecordRevisionResponse.newBuilder()
            .setNumber(number)
            .addAllPruned(VersionPruner.ofStack(staged, stack))
            .build());
  }

  public static Verdict<ListRevisionsResponse> list(
      Snapshot snapshot, ListRevisionsRequest request) {
    String stack = request.getStack();
    return refusal(stack)
        .map(Verdict::<ListRevisionsResponse>reject)
        .orElseGet(() -> Verdict.accept(List.of(), _ -> list(snapshot, stack)));
  }

  private static ListRevisionsResponse list(Snapshot snapshot, String stack) {
    return ListRevisionsResponse.newBuilder()
        .addAllRevisions(RevisionSummaries.of(snapshot, stack))
        .setPrevious(previous(snapshot, stack, false).map(StackRevision::getNumber).orElse(0L))
        .build();
  }

  public static Decision<RemoveRevisionsResponse> remove(RemoveRevisionsRequest request) {
    String stack = request.getStack();
    return staged(
        stack,
        staged -> {
          int count = RevisionRecorder.revisions(staged.snapshot(), stack).size();
          RevisionRecorder.removeAll(staged, stack);
          return staged.accept(RemoveRevisionsResponse.newBuilder().setRemoved(count).build());
        });
  }

  /** Restores a revision in one Raft entry, or changes nothing. */
  public static Decision<RollBackStackResponse> rollBack(RollBackStackRequest request) {
    String stack = request.getStack();
    long number = request.getNumber();
    return staged(
        stack,
        staged -> {
          Snapshot snapshot = staged.snapshot();
          boolean rerunJobs = request.getRerunJobs();
          return (number == 0
                  ? previous(snapshot, stack, rerunJobs)
                  : find(snapshot, stack, number))
              .map(revision -> new StackRollback(staged, revision, request).run())
              .orElseGet(() -> Verdict.reject(notFound(snapshot, stack, number)));
        });
  }

  /**
   * Returns the newest revision that did not fail and whose restoration would change a service. One
   * that would only start the stopped services again is the last choice.
   */
  private static Optional<StackRevision> previous(
      Snapshot snapshot, String stack, boolean rerunJobs) {
    Optional<StackRevision> onlyStarts = Optional.empty();
    for (StackRevision revision : RevisionRecorder.revisions(snapshot, stack).reversed()) {
      if (revision.getStatus() == Status.FAILED
          || !RevisionRecorder.unfinished(snapshot, revision, snapshot.at()).isEmpty()) {
        continue;
      }
      RollbackTarget target = new RollbackTarget(snapshot, revision, rerunJobs);
      if (target.changesServices() && target.changesVersion()) {
        return Optional.of(revision);
      }
      if (onlyStarts.isEmpty() && target.changesServices()) {
        onlyStarts = Optional.of(revision);
      }
    }
    return onlyStarts;
  }

  private static Optional<StackRevision> find(Snapshot snapshot, String stack, long number) {
    return RevisionRecorder.revisions(snapshot, stack).stream()
        .filter(revision -> revision.getNumber() == number)
        .findFirst();
  }

  private static Rejection notFound(Snapshot snapshot, String stack, long number) {
    String kept =
        RevisionRecorder.revisions(snapshot, stack).stream()
            .map(revision -> Long.toString(revision.getNumber()))
            .collect(Collectors.joining(", "));
    if (kept.isEmpty()) {
      return Refuse.missing(
          "stack %s has no revisions: 'swarm stack deploy' records them".formatted(stack));
    }
    return Refuse.missing(
        number == 0
            ? ("stack %s has no earlier revision that differs from its services and did not fail:"
                    + " see 'swarm stack history %s'")
                .formatted(stack, stack)
            : "stack %s has no revision %s: its revisions are %s"
                .formatted(stack, Long.toUnsignedString(number), kept));
  }

  private static <R> Decision<R> staged(String stack, Function<StagedChanges, Verdict<R>> decide) {
    return (draft, context) ->
        refusal(stack)
            .map(Verdict::<R>reject)
            .orElseGet(() -> decide.apply(new StagedChanges(draft, context)));
  }

  private static Optional<Rejection> refusal(String stack) {
    return Checks.refuseIf(stack.isBlank(), "the name of the stack is missing");
  }
}
