package dev.swarm.core.control.service;

import dev.swarm.core.base.constraint.ApplicationVersion;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.References;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.progress.LiveCopies;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.Canary;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a service update starts, keeps, replaces or ends canaries. While they run, the
 * service's previous spec is the spec of its other replicas.
 *
 * @param old the stored service
 * @param made the service as an update without canaries would store it
 */
record CanarySplit(Snapshot draft, Service old, Service made, Instant now) {

  /** The service to store, and the changes that remove canaries. */
  record Outcome(Service service, List<Change> removals) {}

  /**
   * Whether {@code made} is on trial.
   *
   * @param restoring whether the update restores a stack revision, which needs no new trial
   */
  boolean applies(boolean restoring) {
    boolean inProgress = old.stable().isPresent();
    return CanaryPolicy.of(made.spec()).count() > 0
        && CanaryLabelValidator.unsuitable(made.spec()).isEmpty()
        && !made.template().runsLike(stable().template())
        && (keepsCanaries() || !restoring)
        && stableHasCopies()
        && (inProgress || (replicas() > 0 && !draft.tasksOf(old.id()).runnable().isEmpty()));
  }

  private Service stable() {
    return old.stable().orElse(old);
  }

  /** After an application's rollback, no node could run the replicas beside the canaries. */
  private boolean stableHasCopies() {
    long required = ApplicationVersion.requiredBy(stable().spec().getTask());
    return required == ApplicationVersion.NONE
        || LiveCopies.anyHas(draft, version -> version >= required);
  }

  private int replicas() {
    return made.mode() instanceof ServiceMode.Replicated(int count) ? count : 0;
  }

  private boolean keepsCanaries() {
    return old.stable().isPresent() && made.template().runsLike(old.template());
  }

  /** Rejects a change of what both versions must share. */
  Optional<Rejection> refusal() {
    Service stable = stable();
    boolean shared =
        made.endpoint().getSpec().equals(old.endpoint().getSpec())
            && made.endpoint().getPortsList().equals(old.endpoint().getPortsList())
            && networks(made).equals(networks(stable))
            && PlacementRules.of(made.spec().getAnnotations())
                .equals(PlacementRules.of(stable.spec().getAnnotations()));
    return Checks.refuseIf(
            !shared,
            ("a canary update of service %s cannot change its ports, networks or placement rules"
                 + " between services, because the old tasks share them: make that change with %s"
                 + " set to 0")
                .formatted(old.name(), CanaryLabelValidator.COUNT))
        .or(() -> CanaryLabelValidator.unsuitable(stable.spec()).map(Refuse::invalid))
        .or(this::secondWriter)
        .or(this::keptVolumes);
  }

  /** A canary has a slot of its own, so it would start empty and then replace the writer. */
  private Optional<Rejection> keptVolumes() {
    return Checks.refuseIf(
        old.stable().isEmpty()
            && AnonymousVolumeRule.hasKeptVolumes(AnonymousVolumeRule.withKeptVolumes(draft, made)),
        "a canary of service %s would lack the data in its anonymous volumes: set %s to 0, or set the label %s=false"
            .formatted(old.name(), CanaryLabelValidator.COUNT, AnonymousVolumePolicy.LABEL));
  }

  private Optional<Rejection> secondWriter() {
    return Checks.refuseIf(
        !MultipleWriters.areAllowed(made.spec().getAnnotations())
            && SoleWriters.forbidsOverlap(draft, made, made.template().spec())
            && SoleWriters.forbidsOverlap(draft, old, stable().template().spec()),
        "a canary of service %s would be a second writer of its data: set %s to 0. %s"
            .formatted(old.name(), CanaryLabelValidator.COUNT, MultipleWriters.REMEDY));
  }

  private static Set<String> networks(Service service) {
    return References.networks(service.spec()).collect(Collectors.toSet());
  }

  /** Puts {@code made} on trial. */
  Outcome start() {
    Canary.Builder canary =
        Canary.newBuilder().setStableSpecVersion(stable().template().specVersion());
    UpdateStatus.Builder status = UpdateRules.startingCanaries(canary.build(), now).toBuilder();
    if (keepsCanaries() && made.specVersion() == old.specVersion()) {
      status = old.updateStatus().orElseThrow().toBuilder();
    }
    List<Integer> slots = slots();
    status.getCanaryBuilder().clearSlots().addAllSlots(slots);
    // Scaling applies to both versions, so that a rollback neither starts nor stops an old task.
    ServiceSpec.Builder previous = stable().spec().toBuilder();
    previous.getReplicatedBuilder().setReplicas(replicas());
    return new Outcome(
        old.withSpec(
                made.spec(), made.endpoint(), made.specVersion(), Optional.of(previous.build()))
            .withUpdateStatus(status.build()),
        remove(keepsCanaries() ? slots : List.of()));
  }

  /** Picks slots without tasks for new canaries, so that no history of another version counts. */
  private List<Integer> slots() {
    int count = Math.min(CanaryPolicy.of(made.spec()).count(), replicas());
    Stream<Integer> free =
        draft.tasksOf(old.id()).numbers().free(2 * count, Integer.MAX_VALUE, List.of()).stream()
            .map(slot -> ((Slot.Replica) slot).number());
    return Stream.concat(keepsCanaries() ? old.canaries().stream() : Stream.empty(), free)
        .distinct()
        .limit(count)
        .sorted()
        .toList();
  }

  /** Stores {@code made} for all replicas, and removes any canaries. */
  Outcome end() {
    return new Outcome(made, remove(List.of()));
  }

  private List<Change> remove(List<Integer> kept) {
    Set<Integer> keep = Set.copyOf(kept);
    return UpdateRules.removals(
        draft,
        made,
        old.canaries().stream().filter(number -> !keep.contains(number)).map(Slot.Replica::new));
  }
}
