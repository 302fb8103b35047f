package dev.swarm.core.control.revision;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.control.Networks;
import dev.swarm.core.control.revision.PayloadType.Reference;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.VersionNames;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Works out which services a rollback to a revision must update, create and remove, and adapts the
 * revision's specs to the secrets, configs and networks that exist now.
 */
final class RollbackTarget {
  /**
   * A spec to restore.
   *
   * @param service the service to update; empty to create one
   */
  record Step(ServiceSpec spec, Optional<Service> service) {}

  private final Snapshot snapshot;
  private final StackRevision revision;
  private final List<Step> steps = new ArrayList<>();
  private final List<Service> removals = new ArrayList<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final List<String> problems = new ArrayList<>();

  RollbackTarget(Snapshot snapshot, StackRevision revision, boolean rerunJobs) {
    this.snapshot = snapshot;
    this.revision = revision;
    Map<String, Service> extra = new LinkedHashMap<>();
    StackMembers.services(snapshot, revision.getStack())
        .forEach(service -> extra.put(service.name(), service));
    for (ServiceSpec spec : revision.getServicesList()) {
      Optional<Service> live = Optional.ofNullable(extra.remove(spec.getAnnotations().getName()));
      if (Schedule.runsOnChange(spec) && !rerunJobs) {
        skipJob(spec, live);
      } else {
        restore(spec, live);
      }
    }
    extra.values().forEach(this::remove);
  }

  List<Step> steps() {
    return steps;
  }

  List<Service> removals() {
    return removals;
  }

  Set<String> warnings() {
    return warnings;
  }

  /** Returns the reasons why the revision cannot be restored. */
  List<String> problems() {
    return problems;
  }

  boolean changesServices() {
    return differsIn(spec -> spec);
  }

  /** Like {@link #changesServices}, but ignores whether a service is stopped. */
  boolean changesVersion() {
    return differsIn(spec -> StoppedServices.withoutEarlierStop(spec, Optional.empty()));
  }

  private boolean differsIn(UnaryOperator<ServiceSpec> part) {
    return !removals.isEmpty()
        || steps.stream()
            .anyMatch(step ->
                step.service()
                    .filter(live ->
                        StackMembers.isSame(part.apply(live.spec()), part.apply(step.spec())))
                    .isEmpty());
  }

  private void skipJob(ServiceSpec spec, Optional<Service> live) {
    if (live.filter(service -> StackMembers.isSame(service.spec(), spec)).isEmpty()) {
      warnings.add(
          "job %s is not restored, because that would run it: use --rerun-jobs to restore it"
              .formatted(spec.getAnnotations().getName()));
    }
  }

  private void remove(Service service) {
    if (service.isSystem()) {
      warnings.add(
          ("system service %1$s is not in revision %2$d, but keeps running: remove it with 'swarm"
                  + " service rm --force %1$s'")
              .formatted(service.name(), revision.getNumber()));
    } else {
      removals.add(service);
    }
  }

  private void restore(ServiceSpec stored, Optional<Service> live) {
    ServiceSpec spec =
        withCurrentNetworks(StoppedServices.withoutEarlierStop(stored, live.map(Service::spec)));
    for (PayloadType type : PayloadType.values()) {
      spec = type.withReferences(spec, reference -> usable(type, reference, live));
    }
    if (live.isEmpty()) {
      steps.add(new Step(spec, live));
      return;
    }
    Service service = live.get();
    if (service.mode().isLike(ServiceMode.parse(spec))) {
      steps.add(new Step(withRuntimeValues(spec, service), live));
    } else if (service.isSystem()) {
      problems.add(
          ("system service %1$s had another mode and must be replaced: remove it with 'swarm"
                  + " service rm --force %1$s' first")
              .formatted(service.name()));
    } else {
      // A service cannot change its mode, so it is removed and created again.
      removals.add(service);
      steps.add(new Step(spec, Optional.empty()));
    }
  }

  /** Replaces a reference to a rotated or removed version with the current version. */
  private Reference usable(PayloadType type, Reference reference, Optional<Service> live) {
    Optional<Payload<?>> version = type.find(snapshot, reference.id());
    // A revoked version is kept only if the service still uses it, for example after its own update
    // was rolled back.
    boolean inUse =
        live.filter(service -> type.references(service.spec().getTask()).contains(reference))
            .isPresent();
    if (version.isPresent() && (inUse || !version.get().dataVersion().getRevoked())) {
      return reference;
    }
    String name = VersionNames.original(reference.name());
    Optional<Payload<?>> current = type.current(snapshot, name);
    if (current.isEmpty()) {
      problems.add("%s %s was removed: create it again first".formatted(type.noun(), name));
      return reference;
    }
    warnings.add(
        "%s %s keeps its current value, because the value in revision %d was %s"
            .formatted(
                type.noun(),
                name,
                revision.getNumber(),
                type == PayloadType.SECRET ? "rotated or removed" : "removed"));
    return Reference.to(current.get());
  }

  private ServiceSpec withCurrentNetworks(ServiceSpec spec) {
    ServiceSpec.Builder changed = spec.toBuilder();
    for (int i = 0; i < spec.getTask().getNetworksCount(); i++) {
      String id = spec.getTask().getNetworks(i).getTarget();
      if (!revision.containsNetworkNames(id) || snapshot.networks().contains(id)) {
        continue;
      }
      String name = revision.getNetworkNamesOrThrow(id);
      Optional<Network> replacement = Networks.named(name, snapshot);
      if (replacement.isPresent()) {
        changed.getTaskBuilder().getNetworksBuilder(i).setTarget(replacement.get().id());
      } else {
        problems.add("network %s was removed: create it again first".formatted(name));
      }
    }
    return changed.build();
  }

  /**
   * Keeps the live restart counter, which would otherwise restart unchanged tasks, and the live
   * credentials for the same registry, because the stored ones may have expired.
   */
  private static ServiceSpec withRuntimeValues(ServiceSpec spec, Service live) {
    ServiceSpec.Builder changed = spec.toBuilder();
    changed
        .getTaskBuilder()
        .setForceUpdate(live.stable().orElse(live).spec().getTask().getForceUpdate());
    ContainerSpec container = live.spec().getTask().getContainer();
    if (container.hasPullOptions()
        && spec.getTask().hasContainer()
        && registry(container).equals(registry(spec.getTask().getContainer()))) {
      changed.getTaskBuilder().getContainerBuilder().setPullOptions(container.getPullOptions());
    }
    return changed.build();
  }

  private static String registry(ContainerSpec container) {
    return ImageReference.parse(container.getImage()).familiar().registry();
  }
}
