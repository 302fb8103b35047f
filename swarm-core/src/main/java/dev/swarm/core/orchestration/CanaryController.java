package dev.swarm.core.orchestration;

import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.FailureMessages;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.UpdatePolicy;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.v1.Canary;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The controller that judges canaries: it reports them healthy, promotes them when their time has
 * come, and applies the update's failure action. The other controllers run their tasks.
 */
public final class CanaryController implements Controller<CanaryController.CanaryKey> {

  /** The work queue key for the canaries of one service. */
  public record CanaryKey(ServiceId service) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "the canaries of " + ServiceController.ServiceKey.describe(snapshot, service);
    }
  }

  @Override
  public Class<CanaryKey> keys() {
    return CanaryKey.class;
  }

  @Override
  public Stream<CanaryKey> all(Snapshot snapshot) {
    return snapshot.services().stream()
        .filter(service -> service.stable().isPresent())
        .map(Service::id)
        .sorted()
        .map(CanaryKey::new);
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super CanaryKey> wake) {
    for (Delta.Changed<Service> changed : delta.services()) {
      if (changed.latest().stable().isPresent()) {
        wake.accept(new CanaryKey(changed.latest().id()));
      }
    }
    for (Delta.Changed<Task> changed : delta.tasks()) {
      Service service = now.services().get(changed.latest().serviceId());
      if (service != null && service.isCanary(changed.latest().slot())) {
        wake.accept(new CanaryKey(service.id()));
      }
    }
    if (delta.nodes().stream().anyMatch(ServiceController::changesDown)) {
      all(now).forEach(wake);
    }
  }

  @Override
  public Plan reconcile(Snapshot snapshot, CanaryKey key, Instant now) {
    Service service = snapshot.services().get(key.service());
    if (service == null || service.stable().isEmpty()) {
      return Plan.NOTHING;
    }
    UpdateStatus status = UpdateRules.status(service);
    if (status.getPausedOnRequest() || status.getCanary().getPhase() == Canary.Phase.FAILED) {
      return Plan.NOTHING;
    }
    Plan.Builder plan = Plan.builder();
    Canaries canaries = new Canaries(snapshot, service);
    UpdatePolicy policy = UpdateRules.policy(service);
    List<Task> failures = canaries.failures();
    if (failures.size() > policy.maxFailureRatio() * service.canaries().size()
        && policy.failureAction() != FailureAction.CONTINUE) {
      fail(canaries, failures.getFirst(), now, plan);
    } else if (failures.stream().anyMatch(canaries::isAbandoned)) {
      // No setting tolerates this failure, because a promotion needs every canary.
      fail(
          canaries,
          failures.stream().filter(canaries::isAbandoned).findFirst().orElseThrow(),
          now,
          plan);
    } else {
      canaries.healthySince().ifPresent(since -> await(canaries, since, now, plan));
    }
    return plan.build();
  }

  private static void await(
      Canaries canaries, Instant healthySince, Instant now, Plan.Builder plan) {
    Service service = canaries.service();
    Instant monitored = healthySince.plus(UpdateRules.policy(service).monitor());
    Optional<Instant> due = CanaryPolicy.of(service.spec()).promoteAfter().map(healthySince::plus);
    if (now.isBefore(monitored)) {
      plan.wakeAt(monitored);
    } else if (due.isEmpty()) {
      // Docker's client waits for as long as the state is UPDATING.
      put(
          service,
          UpdateState.PAUSED,
          Canary.Phase.WAITING,
          "the canaries wait for promotion: run 'swarm service promote %1$s' or 'swarm service rollback %1$s'"
              .formatted(service.name()),
          "",
          plan);
    } else if (now.isBefore(due.get())) {
      put(
          service,
          UpdateState.UPDATING,
          Canary.Phase.WAITING,
          "the canaries will be promoted once they have been healthy for "
              + service.spec().getAnnotations().getLabelsOrThrow(CanaryPolicy.PROMOTE_LABEL),
          "",
          plan);
      plan.wakeAt(due.get());
    } else {
      make(canaries.promotion(now), plan);
    }
  }

  private static void fail(Canaries canaries, Task failed, Instant now, Plan.Builder plan) {
    Service service = canaries.service();
    Snapshot snapshot = canaries.snapshot();
    String error = failed.maskedError();
    String failure =
        Printable.of(
            "canary %s.%s on node %s: %s"
                .formatted(
                    service.name(),
                    failed.slot(),
                    snapshot.nodeName(failed.node()),
                    error.isEmpty()
                        ? TaskReplacementVerdict.end(failed).words(snapshot::nodeName)
                        : error));
    new RollingUpdater(snapshot, service, now, plan)
        .rollBackOr(
            failed.id().value(),
            failure,
            obstacle ->
                put(
                    service,
                    UpdateState.PAUSED,
                    Canary.Phase.FAILED,
                    obstacle + "update paused" + FailureMessages.dueTo(failed.id().value(), true),
                    failure,
                    plan));
  }

  private static void put(
      Service service,
      UpdateState state,
      Canary.Phase phase,
      String message,
      String failure,
      Plan.Builder plan) {
    UpdateStatus.Builder status = UpdateRules.status(service).toBuilder();
    status
        .setState(state)
        .setMessage(message)
        .setCanaryFailure(failure)
        .getCanaryBuilder()
        .setPhase(phase);
    if (!status.build().equals(UpdateRules.status(service))) {
      make(List.of(new Change.PutService(service.withUpdateStatus(status.build()))), plan);
    }
  }

  private static void make(List<Change> changes, Plan.Builder plan) {
    changes.forEach(change -> plan.add(new Command.Make(change, Cause.Plain.UPDATE_GOES_ON)));
  }
}
