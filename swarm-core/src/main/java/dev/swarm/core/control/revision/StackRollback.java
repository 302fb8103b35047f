package dev.swarm.core.control.revision;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.revision.RollbackTarget.Step;
import dev.swarm.core.control.service.PortHandover;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.control.service.ServiceWarnings;
import dev.swarm.core.control.service.SpecChange.Origin;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.RollbackAccess;
import dev.swarm.v1.ServiceOutcome;
import dev.swarm.v1.ServiceRollout;
import dev.swarm.v1.StackRevision;
import dev.swarm.v1.StackRevision.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Stages the changes that return a stack to a revision, and records the result as a new one. */
final class StackRollback {
  private final StagedChanges staged;
  private final StackRevision revision;
  private final String stack;
  private final RollbackTarget target;
  private final RollbackAccess access;
  private final RollBackStackResponse.Builder reply = RollBackStackResponse.newBuilder();

  StackRollback(StagedChanges staged, StackRevision revision, RollBackStackRequest request) {
    this.staged = staged;
    this.revision = revision;
    this.stack = revision.getStack();
    this.target = new RollbackTarget(staged.snapshot(), revision, request.getRerunJobs());
    this.access = request.getAccess();
  }

  Verdict<RollBackStackResponse> run() {
    if (!target.problems().isEmpty()) {
      return reject(target.problems().getFirst());
    }
    recordBaseline();
    for (Service service : target.removals()) {
      staged.add(new Change.RemoveService(service.id()));
      report(ServiceOutcome.Action.REMOVED, service);
    }
    Optional<String> failure = restoreServices();
    if (failure.isPresent()) {
      return reject(failure.get());
    }
    target
        .removals()
        .forEach(
            service -> reply.addAllWarnings(ServiceWarnings.ofRemoval(staged.snapshot(), service)));
    for (PayloadType type : PayloadType.values()) {
      restoreNames(type);
    }
    StackRevision.Builder result =
        StackRevision.newBuilder()
            .setStack(stack)
            .setCause(StackRevision.Cause.ROLLBACK)
            .setRestored(revision.getNumber());
    StackRevision newest = RevisionRecorder.revisions(staged.snapshot(), stack).getLast();
    long recorded = RevisionRecorder.record(staged, result).orElse(0);
    // If the revisions differ only in a job, which a rollback skips, nothing was restored. The
    // failed revision is then still current, and must not be reported as the rollback's result.
    boolean stillFailed = recorded == newest.getNumber() && newest.getStatus() == Status.FAILED;
    reply.setRecorded(stillFailed ? 0 : recorded);
    // The restored revision stays, so that a client can repeat the request after a lost response.
    RevisionRecorder.trim(staged, stack, revision.getNumber());
    return staged.accept(
        reply
            .setRestored(revision.getNumber())
            .addAllWarnings(target.warnings())
            .addAllPruned(VersionPruner.ofStack(staged, stack))
            .build());
  }

  /**
   * Records the stack's present state as a revision, unless it is the newest one, so that the
   * rollback can be undone. If a failed deploy has left that state, the revision counts as failed,
   * so that a later rollback does not return to it by default.
   */
  private void recordBaseline() {
    RevisionRecorder.interrupt(staged, stack, ServiceRollout.Outcome.ABORTED);
    StackRevision newest = RevisionRecorder.revisions(staged.snapshot(), stack).getLast();
    OptionalLong baseline =
        RevisionRecorder.record(
            staged,
            StackRevision.newBuilder()
                .setStack(stack)
                .setInterruption(newest.getInterruption())
                .setStatus(newest.getStatus() == Status.FAILED ? Status.FAILED : Status.SUBMITTED));
    reply.setBaseline(baseline.orElse(0));
    RevisionRecorder.interrupt(staged, stack, ServiceRollout.Outcome.ABORTED);
  }

  /**
   * Restores the services and returns the first failure. A rejected service is retried after the
   * others, because its placement rules may conflict with their current ones.
   */
  private Optional<String> restoreServices() {
    List<Step> open = target.steps();
    while (true) {
      List<Step> rejected = new ArrayList<>();
      List<String> reasons = new ArrayList<>();
      for (Step step : open) {
        Optional<Rejection> refused = restore(step);
        if (refused.isPresent()) {
          rejected.add(step);
          reasons.add("service %s: %s".formatted(name(step), refused.get().message()));
        }
      }
      if (rejected.isEmpty() || rejected.size() == open.size()) {
        return reasons.stream().findFirst();
      }
      open = rejected;
    }
  }

  private void releasePortsFor(Step step) {
    for (Step other : target.steps()) {
      staged
          .snapshot()
          .serviceNamed(name(other))
          .filter(owner -> other != step && PortHandover.blocks(owner, step.spec()))
          .ifPresent(owner -> {
            var _ =
                staged.update(
                    StagedChanges.request(owner, PortHandover.release(owner, step.spec())),
                    Origin.REVISION,
                    _ -> {});
          });
    }
  }

  private Optional<Rejection> restore(Step step) {
    if (step.spec().getEndpoint().getPortsCount() > 0
        || FixedAddress.isUsedBy(step.spec().getTask())) {
      releasePortsFor(step);
    }
    Optional<Service> live =
        step.service().flatMap(old -> staged.snapshot().services().find(old.id()));
    Optional<Rejection> refused =
        live.isPresent()
            ? staged.update(
                StagedChanges.request(
                        live.get(), HostAddresses.explicit(step.spec(), live.get().spec()))
                    .setRollbackAccess(access),
                Origin.REVISION,
                reply::addWarnings)
            : staged.run(ServiceControl.restore(step.spec(), access));
    if (refused.isPresent()) {
      return refused;
    }
    if (live.isPresent()) {
      reply.addServices(staged.outcomeOfUpdate(step.service().orElseThrow()));
    } else {
      report(
          ServiceOutcome.Action.CREATED, staged.snapshot().serviceNamed(name(step)).orElseThrow());
    }
    return Optional.empty();
  }

  /**
   * Makes each restored version of the stack's secrets or configs the current one again, so that it
   * has the original name, such as {@code token} instead of {@code token@1}.
   */
  private void restoreNames(PayloadType type) {
    Map<String, Payload<?>> restored = new TreeMap<>();
    target.steps().stream()
        .flatMap(step -> staged.snapshot().serviceNamed(name(step)).stream())
        .flatMap(service -> type.references(service.spec().getTask()).stream())
        .flatMap(reference -> type.find(staged.snapshot(), reference.id()).stream())
        .filter(version -> !version.dataVersion().getRevoked())
        .forEach(version ->
            restored.merge(
                version.originalName(),
                version,
                (left, right) -> left.versionNumber() > right.versionNumber() ? left : right));
    for (Payload<?> version : restored.values()) {
      if (!version.dataVersion().getSuperseded()) {
        continue;
      }
      Optional<Payload<?>> current =
          type.current(staged.snapshot(), version.originalName())
              .filter(object -> StackMembers.stackOf(object.annotations()).equals(stack));
      if (current.isPresent()) {
        setSuperseded(type, current.get(), true);
        setSuperseded(type, version, false);
      }
    }
  }

  private void setSuperseded(PayloadType type, Payload<?> version, boolean superseded) {
    staged.add(
        type.setVersion(version, version.dataVersion().toBuilder().setSuperseded(superseded)));
  }

  private void report(ServiceOutcome.Action action, Service service) {
    reply.addServices(
        ServiceOutcome.newBuilder().setAction(action).setService(ToWire.service(service)));
  }

  private static String name(Step step) {
    return step.spec().getAnnotations().getName();
  }

  private Verdict<RollBackStackResponse> reject(String reason) {
    return Verdict.reject(
        Refuse.precondition(
            "cannot roll back stack %s to revision %d: %s"
                .formatted(stack, revision.getNumber(), reason)));
  }
}
