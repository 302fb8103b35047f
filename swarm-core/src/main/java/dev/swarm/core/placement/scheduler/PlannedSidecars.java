package dev.swarm.core.placement.scheduler;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.DeployPart;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.TableIndex;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.JobStatus;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Anticipates the sidecars that a running deploy has yet to apply. A deploy starts an owner first,
 * and an owner that has written data can no longer move to its sidecars' node.
 */
final class PlannedSidecars {
  private static final TableIndex<DeployPart, String> BY_OWNER =
      TableIndex.byEach(part ->
          part.object().getServicesList().stream()
              .flatMap(service -> Sidecar.of(service.getSpec().getAnnotations()).stream())
              .map(Sidecar::owner)
              .toList());

  private PlannedSidecars() {}

  /** Returns the state with the owner's planned sidecars; empty if there are none. */
  static Optional<Snapshot> apply(Snapshot snapshot, Service owner) {
    Deploy deploy =
        snapshot.table(StoredKinds.DEPLOYS).get(StackLabel.of(owner.spec().getAnnotations()));
    if (deploy == null || deploy.deployment().getPendingCount() == 0) {
      return Optional.empty();
    }
    List<String> names = new ArrayList<>(List.of(owner.name()));
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      for (ServiceSpec spec : sidecarsOf(snapshot, deploy, names.get(i))) {
        if (!names.contains(spec.getAnnotations().getName())) {
          names.add(spec.getAnnotations().getName());
          changes.add(new Change.PutService(trial(snapshot, spec)));
        }
      }
    }
    return changes.isEmpty()
        ? Optional.empty()
        : Optional.of(snapshot.apply(snapshot.index() + 1, snapshot.at(), changes).snapshot());
  }

  /**
   * Returns the owners of the stored and planned sidecars that mount a volume of {@code writer}.
   */
  static Stream<Service> ownersOfUsers(Snapshot snapshot, Service writer, String volume) {
    Stream<Annotations> stored =
        Volumes.users(snapshot, volume).stream()
            .map(user -> user.service().spec().getAnnotations());
    Optional<Deploy> deploy =
        snapshot.table(StoredKinds.DEPLOYS).find(StackLabel.of(writer.spec().getAnnotations()));
    Stream<Annotations> planned =
        deploy.stream()
            .flatMap(running ->
                snapshot.table(StoredKinds.DEPLOY_PARTS).groups(BY_OWNER).stream()
                    .flatMap(owner -> sidecarsOf(snapshot, running, owner).stream()))
            .filter(spec ->
                spec.getTask().getContainer().getMountsList().stream()
                    .anyMatch(mount -> mount.getSource().equals(volume)))
            .map(ServiceSpec::getAnnotations);
    return Stream.concat(stored, planned)
        .flatMap(sidecar -> Sidecars.owner(snapshot, sidecar).stream())
        .filter(owner -> !owner.id().equals(writer.id()));
  }

  /** The parts of another request are uploads that no dry run has validated yet. */
  private static List<ServiceSpec> sidecarsOf(Snapshot snapshot, Deploy deploy, String owner) {
    String prefix = deploy.id() + "/" + deploy.deployment().getId() + "/";
    return snapshot
        .table(StoredKinds.DEPLOY_PARTS)
        .in(BY_OWNER, owner)
        .filter(part -> part.id().startsWith(prefix))
        .sorted(Comparator.comparing(DeployPart::id))
        .map(part -> part.object().getServices(0).getSpec())
        .toList();
  }

  /** Omits the networks and ports, which the deploy has yet to resolve. */
  private static Service trial(Snapshot snapshot, ServiceSpec planned) {
    ServiceSpec.Builder spec = planned.toBuilder().clearEndpoint();
    spec.getTaskBuilder().clearNetworks();
    String name = planned.getAnnotations().getName();
    ServiceId id = snapshot.servicesByName().getOrDefault(name, new ServiceId("planned-" + name));
    Service service =
        Service.create(id, spec.build(), Endpoint.getDefaultInstance(), snapshot.index() + 1);
    return service.mode().isJob() ? service.withJob(JobStatus.getDefaultInstance()) : service;
  }
}
