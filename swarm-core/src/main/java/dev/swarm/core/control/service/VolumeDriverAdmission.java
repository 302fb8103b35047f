package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Refuses a driver or driver options that would have no effect. An engine applies them only when it
 * creates a volume, so the tasks would write to other storage than their spec says.
 */
final class VolumeDriverAdmission {
  private static final Driver PLAIN = Driver.getDefaultInstance();

  private final Snapshot state;
  private final Service service;
  private final Mount mount;

  private VolumeDriverAdmission(SpecChange change, Mount mount) {
    state = change.state();
    service = change.trialService();
    this.mount = mount;
  }

  static Optional<Rejection> check(SpecChange change) {
    return change.origin().isRequested()
        ? Checks.each(namedVolumes(change.spec()).toList(), mount -> check(change, mount))
        : Checks.OK;
  }

  private static Optional<Rejection> check(SpecChange change, Mount mount) {
    Driver before = driverIn(change.storedSpec(), mount.getSource());
    Driver after = driverIn(change.spec(), mount.getSource());
    // Outside a stack, a mount without a driver takes the volume as it is.
    if (before.equals(after)
        || (after.equals(PLAIN) && !mount.getVolumeOptions().containsLabels(StackLabel.KEY))) {
      return Checks.OK;
    }
    return new VolumeDriverAdmission(change, mount).check(before, after);
  }

  private static Stream<Mount> namedVolumes(ServiceSpec spec) {
    return spec.getTask().getContainer().getMountsList().stream()
        .filter(
            mount -> mount.getType() == Mount.Type.VOLUME && !Storage.isPerTask(mount.getSource()));
  }

  private static Driver driverIn(ServiceSpec spec, String volume) {
    return namedVolumes(spec)
        .filter(mount -> mount.getSource().equals(volume))
        .map(mount -> mount.getVolumeOptions().getDriverConfig())
        .map(driver ->
            driver.getName().equals("local") ? driver.toBuilder().clearName().build() : driver)
        .filter(driver -> !driver.equals(PLAIN))
        .findFirst()
        .orElse(PLAIN);
  }

  private Optional<Rejection> check(Driver before, Driver after) {
    List<Node> conflicting =
        state.nodes().stream()
            .filter(node -> VolumeUsers.admits(service, node))
            // A volume that the spec has not defined may have been created with the new options.
            .filter(node ->
                hasPlainVolume(node) ? !after.equals(PLAIN) : !before.equals(PLAIN) && has(node))
            .toList();
    if (conflicting.isEmpty()) {
      return Checks.OK;
    }
    return Optional.of(
        Refuse.precondition(
            "service %s cannot change the driver or driver options of volume %s, because node %s already has that volume and would ignore the change: give the volume a new name, or first remove it from each node"
                .formatted(
                    service.name(),
                    mount.getSource(),
                    conflicting.stream().map(Node::name).sorted().findFirst().orElseThrow())));
  }

  private String nameOn(Node node) {
    return VolumeNames.of(mount, service.template(), new Slot.Replica(1), node);
  }

  /** Only a volume without a driver and options has a data ID. */
  private boolean hasPlainVolume(Node node) {
    return Volumes.find(state, nameOn(node), node.id())
        .filter(copy -> copy.state() != NodeVolume.State.MISSING && copy.mark().getDataId() != 0)
        .isPresent();
  }

  /**
   * Whether the node has the volume. A task that uses it there counts too, because a Docker Engine
   * node reports no volumes.
   */
  private boolean has(Node node) {
    String name = nameOn(node);
    return Storage.isShared(node.description(), name)
        || state
            .table(StoredKinds.UNMARKED_VOLUMES)
            .find(node.idText())
            .filter(reported -> reported.names().contains(name))
            .isPresent()
        || !Volumes.tasksUsing(state, name, node.id()).isEmpty();
  }
}
