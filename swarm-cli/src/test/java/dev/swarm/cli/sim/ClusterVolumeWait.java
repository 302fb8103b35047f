package dev.swarm.cli.sim;

import dev.swarm.cli.sim.SimDiskService.Disk;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.data.csi.Disks;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.ClusterVolumeState.Owner;
import dev.swarm.v1.ClusterVolumeState.Use;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.VolumeAccessMode.Sharing;
import docker.swarmkit.v1.VolumeSpec.VolumeAvailability;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Judges a pending task's wait for its cluster volumes, without the scheduler's code. */
record ClusterVolumeWait(Simulation simulation, Snapshot now, Task task) {
  private static final String GROUP = "group:";
  private static final Pattern REASON = Pattern.compile("cluster volume ([^;]+)");

  /** Returns a reason in the task's status that holds on no node. */
  Optional<String> falseReason() {
    return REASON
        .matcher(task.status().err())
        .results()
        .map(found -> found.group(1))
        .filter(stated ->
            simulation.hosts().stream()
                .flatMap(host -> mounts().flatMap(mount -> reasons(mount, host)))
                .noneMatch(stated::startsWith))
        .findFirst();
  }

  /** Whether the task cannot have its volumes on the node. */
  boolean forbids(Node node) {
    return simulation.host(node.id()).stream()
        .anyMatch(host -> mounts().anyMatch(mount -> reasons(mount, host).findAny().isPresent()));
  }

  private Stream<Mount> mounts() {
    return Mounts.clusterVolumes(task.template().spec());
  }

  /** Returns the beginnings of all reasons that keep a mount from a host. */
  private Stream<String> reasons(Mount mount, SimWorkerHost host) {
    String source = Mounts.source(mount, task, new NodeId("{{.Node.ID}}"));
    if (!source.startsWith(GROUP)) {
      return ClusterVolumes.named(now, source)
          .map(volume -> reasons(volume, mount, host))
          .orElse(Stream.of(source + " does not exist"));
    }
    String group = source.substring(GROUP.length());
    List<ClusterVolume> choices = choices(group, mount);
    return choices.stream().allMatch(volume -> reasons(volume, mount, host).findAny().isPresent())
        ? Stream.concat(
            Stream.of("group " + group + " has no free volume"),
            choices.stream().flatMap(volume -> reasons(volume, mount, host)))
        : Stream.empty();
  }

  private Stream<String> reasons(ClusterVolume volume, Mount mount, SimWorkerHost host) {
    Stream.Builder<String> why = Stream.builder();
    if (volume.spec().getAvailability() != VolumeAvailability.ACTIVE) {
      why.add(
          volume.spec().getAvailability() == VolumeAvailability.PAUSE ? "is paused" : "is drained");
    }
    if (volume.spec().getAccessMode().getSharing() == Sharing.READ_ONLY && !mount.getReadonly()) {
      why.add("allows only read-only mounts");
    }
    if (!host.engine().isNative()) {
      why.add("needs a node with the Swarm daemon");
    }
    Optional<Disk> disk = simulation.disks().named(Disks.name(volume.spec()));
    if (disk.filter(found -> !found.isInZoneOf(host)).isPresent()) {
      why.add("needs a node in its topology");
    }
    if (disk.filter(found -> found.attaches() && isFull(host, found)).isPresent()) {
      why.add("needs a node that is below the driver's limit");
    }
    disk.ifPresent(found -> conflicts(volume, found, mount, host).forEach(why));
    return why.build().map(text -> volume.name() + " " + text);
  }

  /** The task's other mounts may need a device too. */
  private boolean isFull(SimWorkerHost host, Disk disk) {
    return simulation.disks().attachedTo(host).filter(other -> other != disk).count()
            + mounts().count()
        > SimDiskService.PER_NODE;
  }

  private Stream<String> conflicts(
      ClusterVolume volume, Disk disk, Mount mount, SimWorkerHost host) {
    Stream.Builder<String> why = Stream.builder();
    for (Use use : volume.state().getUsesList()) {
      Task other = now.tasks().get(new TaskId(use.getTaskId()));
      if (other == null
          || !other.isRunnable()
          || !other.occupiesNode()
          || (other.serviceId().equals(task.serviceId()) && other.slot().equals(task.slot()))) {
        continue;
      }
      if (disk.forbids(use.getWrites(), !mount.getReadonly(), true)) {
        why.add("is in use by service " + other.template().service().getName());
      } else if (disk.isSingleNode() && !other.node().equals(host.nodeId())) {
        why.add("is in use on node " + now.nodeName(other.node()));
      }
    }
    return why.build();
  }

  /** A replica has only the volume that it chose, and takes none that another replica needs. */
  private List<ClusterVolume> choices(String group, Mount mount) {
    List<ClusterVolume> all =
        ClusterVolumes.all(now)
            .filter(volume -> volume.spec().getGroup().equals(group))
            .filter(volume -> volume.spec().getAvailability() != VolumeAvailability.DRAIN)
            .toList();
    List<ClusterVolume> own =
        all.stream().filter(volume -> owners(volume).anyMatch(owner -> is(owner, task))).toList();
    return own.isEmpty() ? all.stream().filter(volume -> !isKept(volume, mount)).toList() : own;
  }

  private boolean isKept(ClusterVolume volume, Mount mount) {
    return volume.excludes(true, !mount.getReadonly())
        && now.tasks().stream()
            .filter(other -> other.isRunnable() && !other.state().isTerminal())
            .anyMatch(other -> owners(volume).anyMatch(owner -> is(owner, other)));
  }

  private static Stream<Owner> owners(ClusterVolume volume) {
    return volume.state().getOwnersList().stream();
  }

  private static boolean is(Owner owner, Task task) {
    return owner.getService().equals(task.template().service().getName())
        && (task.slot() instanceof Slot.Replica(int number)
            ? number == owner.getReplica()
            : task.node().value().equals(owner.getNodeId()));
  }
}
