package dev.swarm.core.orchestration.canary;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.revision.StackMembers;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.orchestration.Canaries;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.Canary;
import dev.swarm.v1.PromoteStackRequest;
import dev.swarm.v1.UpdateActionRequest;
import dev.swarm.v1.UpdateActionResponse;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Handles {@code service promote}, {@code pause} and {@code resume}, and {@code stack promote}. A
 * repeated request succeeds without a change, because a client retries after a lost response.
 */
public final class UpdateControl {
  private interface Action {
    List<Change> apply(Snapshot draft, Service service, Instant now) throws RejectedException;
  }

  private UpdateControl() {}

  public static Decision<UpdateActionResponse> promote(UpdateActionRequest request) {
    return onService(request, UpdateControl::promote);
  }

  /** Promotes all of a stack's services that have canaries, or none. */
  public static Decision<UpdateActionResponse> promote(PromoteStackRequest request) {
    String stack = request.getStack();
    return (draft, context) -> {
      List<Service> all = stack.isEmpty() ? List.of() : StackMembers.services(draft, stack);
      if (all.isEmpty()) {
        return Verdict.reject(Refuse.missing("nothing found in stack: " + stack));
      }
      List<Service> promoted =
          all.stream().filter(each -> each.stable().isPresent() || isPromoted(each)).toList();
      return promoted.isEmpty()
          ? Verdict.reject(
              Refuse.precondition(
                  "cannot promote stack %s: none of its services has canaries".formatted(stack)))
          : run(draft, promoted, UpdateControl::promote, context.now());
    };
  }

  public static Decision<UpdateActionResponse> pause(UpdateActionRequest request) {
    return onService(request, UpdateControl::pause);
  }

  public static Decision<UpdateActionResponse> resume(UpdateActionRequest request) {
    return onService(request, UpdateControl::resume);
  }

  private static Decision<UpdateActionResponse> onService(
      UpdateActionRequest request, Action action) {
    return (draft, context) ->
        draft
            .services()
            .find(new ServiceId(request.getServiceId()))
            .map(service -> run(draft, List.of(service), action, context.now()))
            .orElseGet(() -> Verdict.reject(Refuse.notFound("service", request.getServiceId())));
  }

  private static Verdict<UpdateActionResponse> run(
      Snapshot draft, List<Service> services, Action action, Instant now) {
    List<Change> changes = new ArrayList<>();
    UpdateActionResponse.Builder reply = UpdateActionResponse.newBuilder();
    try {
      for (Service service : services) {
        changes.addAll(action.apply(draft, service, now));
        reply.addServices(service.name());
      }
    } catch (RejectedException e) {
      return Verdict.reject(e.rejection());
    }
    return Verdict.accept(changes, snapshot -> reply.build());
  }

  private static boolean isPromoted(Service service) {
    return service.isUpdating()
        && !UpdateRules.isRollback(service)
        && CanaryPolicy.of(service.spec()).count() > 0;
  }

  private static List<Change> promote(Snapshot draft, Service service, Instant now)
      throws RejectedException {
    if (isPromoted(service)) {
      return List.of();
    }
    if (service.stable().isEmpty()) {
      throw refusal(
          "promote", service, "it has no canaries; an update with --update-canary starts them");
    }
    Canaries canaries = new Canaries(draft, service);
    Optional<Slot> unhealthy = canaries.unhealthy();
    if (unhealthy.isPresent()) {
      throw refusal(
          "promote",
          service,
          "canary %1$s.%2$s is not running; see 'swarm service ps --no-trunc %1$s'"
              .formatted(service.name(), unhealthy.get()));
    }
    return canaries.promotion(now);
  }

  private static List<Change> pause(Snapshot draft, Service service, Instant now)
      throws RejectedException {
    UpdateStatus status = UpdateRules.status(service);
    // Healthy canaries are still judged, and may still be given a promotion time.
    boolean canaryMonitored =
        status.hasCanary() && status.getCanary().getPhase() == Canary.Phase.WAITING;
    if (status.getPausedOnRequest() || (isPaused(status) && !canaryMonitored)) {
      return List.of();
    }
    boolean begun = service.isUpdating() || status.hasCanary();
    if (!begun && (service.mode().isJob() || !UpdateRules.hasSlotsToUpdate(draft, service))) {
      throw refusal("pause", service, "no update is in progress");
    }
    boolean rollback = status.getState() == UpdateState.ROLLBACK_STARTED;
    return put(
        service,
        (begun ? status.toBuilder() : UpdateStatus.newBuilder().setStartedAt(Durations.toWire(now)))
            .setState(rollback ? UpdateState.ROLLBACK_PAUSED : UpdateState.PAUSED)
            .setPausedOnRequest(true)
            .setMessage(
                "%s paused on request: run 'swarm service resume %s' to continue"
                    .formatted(rollback ? "rollback" : "update", service.name()))
            .build());
  }

  private static List<Change> resume(Snapshot draft, Service service, Instant now)
      throws RejectedException {
    UpdateStatus status = UpdateRules.status(service);
    if (!isPaused(status)) {
      if (service.isUpdating() || status.hasCanary()) {
        return List.of();
      }
      throw refusal("resume", service, "no update is paused");
    }
    if (!status.getPausedOnRequest() && UpdateRules.isHeld(status)) {
      throw refusal("resume", service, status.getMessage());
    }
    // After a failure, the update counts its failures again. Otherwise it continues as it was.
    Instant since = status.getPausedOnRequest() ? Durations.toJava(status.getStartedAt()) : now;
    if (status.hasCanary()) {
      List<Change> changes = put(service, UpdateRules.startingCanaries(status.getCanary(), since));
      // A canary that its restart policy gave up on gets another attempt.
      changes.addAll(
          UpdateRules.removals(
              draft,
              service,
              new Canaries(draft, service)
                  .slots()
                  .filter(slot -> !draft.tasksOf(service.id()).runnable().contains(slot))));
      return changes;
    }
    boolean rollback = UpdateRules.isRollback(service);
    return put(
        service,
        UpdateStatus.newBuilder()
            .setState(rollback ? UpdateState.ROLLBACK_STARTED : UpdateState.UPDATING)
            .setMessage(rollback ? "rollback resumed" : "update in progress")
            .setStartedAt(Durations.toWire(since))
            .build());
  }

  private static boolean isPaused(UpdateStatus status) {
    return status.getState() == UpdateState.PAUSED
        || status.getState() == UpdateState.ROLLBACK_PAUSED;
  }

  private static List<Change> put(Service service, UpdateStatus status) {
    return new ArrayList<>(List.of(new Change.PutService(service.withUpdateStatus(status))));
  }

  private static RejectedException refusal(String verb, Service service, String why) {
    return new RejectedException(
        Refuse.precondition("cannot %s service %s: %s".formatted(verb, service.name(), why)));
  }
}
