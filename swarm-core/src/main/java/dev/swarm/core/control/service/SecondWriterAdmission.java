package dev.swarm.core.control.service;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;

/** Refuses the first step from one writer of a volume or host path to several. */
final class SecondWriterAdmission {
  private SecondWriterAdmission() {}

  static Optional<Rejection> check(SpecChange change) {
    Service old = change.old().orElse(null);
    ServiceSpec spec = change.spec();
    if (old == null
        || change.origin() == SpecChange.Origin.ADOPTION
        || MultipleWriters.areAllowed(spec.getAnnotations())) {
      return Checks.OK;
    }
    if (!change.state().has(ClusterFeature.DATA_SAFETY)) {
      MountWarnings.ofSecondWriter(old.spec(), spec).ifPresent(change::warn);
      return Checks.OK;
    }
    if (change.origin().restores()
        || spec.getReplicated().getReplicas() < 2
        || !SoleWriters.isSingleReplica(old)) {
      return Checks.OK;
    }
    List<Mount> mounts =
        spec.getTask().getContainer().getMountsList().stream()
            .filter(mount -> hasOneWriter(change, old, mount))
            .toList();
    Optional<Mount> refused =
        mounts.stream().filter(mount -> !hasConsent(change, mount)).findFirst();
    if (refused.isEmpty() && !mounts.isEmpty() && ProjectLabels.isProject(spec.getAnnotations())) {
      MountWarnings.ofSecondWriter(old.spec(), spec).ifPresent(change::warn);
    }
    return refused.map(mount -> refusal(spec, mount));
  }

  /**
   * A user who chooses a volume's kind knows that replicas share it. A project's volumes get the
   * kind {@code single} automatically, so only a deploy may scale them, as in Docker Compose.
   */
  private static boolean hasConsent(SpecChange change, Mount mount) {
    if (ProjectLabels.isProject(change.spec().getAnnotations())
        && VolumeKind.SINGLE.isChosenBy(mount)) {
      return change.origin() == SpecChange.Origin.DEPLOY;
    }
    return mount.getVolumeOptions().containsLabels(VolumeKind.LABEL);
  }

  private static Rejection refusal(ServiceSpec spec, Mount mount) {
    String risk =
        keepsReplicasApart(spec)
            ? "they cannot share a node, so the new replicas would start without the data in %s"
            : "they could write to %s at the same time, which corrupts a database";
    return Refuse.precondition(
        "cannot scale service %s to %d replicas: %s. %s"
            .formatted(
                spec.getAnnotations().getName(),
                spec.getReplicated().getReplicas(),
                risk.formatted(MountWarnings.name(mount)),
                MultipleWriters.REMEDY));
  }

  /** Replicas that never share a node never share its disk. */
  static boolean keepsReplicasApart(ServiceSpec spec) {
    Endpoint ports = Endpoint.newBuilder().addAllPorts(spec.getEndpoint().getPortsList()).build();
    TaskPolicy policy = TaskPolicy.parse(spec.getTask(), ports);
    return !policy.fixedPorts().isEmpty() || policy.maxReplicas() == 1;
  }

  private static boolean hasOneWriter(SpecChange change, Service old, Mount mount) {
    if (mount.getReadonly() || mount.getSource().contains("{{")) {
      return false;
    }
    return mount.getType() == Mount.Type.BIND
        ? hasOnePathWriter(change, old, mount)
        : hasOneVolumeWriter(change.state(), old, mount);
  }

  private static boolean hasOneVolumeWriter(Snapshot state, Service old, Mount mount) {
    String name = mount.getSource();
    if (!Storage.isLocal(mount)
        || !VolumeNames.mayWrite(old, name)
        || state.nodes().stream().anyMatch(node -> Volumes.isShared(state, name, node.id()))) {
      return false;
    }
    long writers =
        Volumes.named(state, name).stream()
            .flatMap(copy -> Volumes.writers(state, copy).stream())
            .filter(writer -> writer.service().equals(old.name()))
            .count();
    return isOnlyWriter(old, writers);
  }

  private static boolean hasOnePathWriter(SpecChange change, Service old, Mount mount) {
    Snapshot state = change.state();
    String path = HostPathMount.normalize(mount.getSource());
    if (!HostData.writtenPaths(old.spec().getTask()).contains(path)
        || new HostPathMount(path, true, false).isSharedBy(change.spec())
        || HostPathRule.isSpecial(HostPaths.of(state, old).get(path))) {
      return false;
    }
    Table<Slot, NodeId> writers = state.volumeNodes().getOrDefault(old.id(), Table.empty());
    return isOnlyWriter(old, writers.size())
        && writers.stream()
            .flatMap(id -> state.nodes().find(id).stream())
            .noneMatch(node -> SoleWriters.isSharedPath(state, old, path, node));
  }

  /**
   * The records outlast the replicas, and the first task may write before its node reports that.
   */
  private static boolean isOnlyWriter(Service old, long recordedWriters) {
    return recordedWriters == 1 || (recordedWriters == 0 && old.mode().slots() == 1);
  }
}
