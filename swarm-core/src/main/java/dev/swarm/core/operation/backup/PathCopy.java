package dev.swarm.core.operation.backup;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeBackup.Mode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A host path's data on one node.
 *
 * @param mode how backups save it; empty if they leave it out although no label says so
 * @param needed whether its tasks would start without their data on a node that lacks the files.
 *     False for temporary directories, and for most read-only mounts
 * @param services the services that mount it; none if its project is down
 * @param stacks the stacks that write it, or have it in their project's directory
 * @param byDefault whether it is saved although it has no label. If saving it fails, the other data
 *     of its tasks is still saved
 * @param omission why the mode is empty
 */
record PathCopy(
    String path,
    NodeId node,
    Optional<Mode> mode,
    boolean needed,
    List<Service> services,
    List<String> stacks,
    boolean byDefault,
    Optional<PathOmission> omission) {
  /** Describes a copy by its labels alone. */
  PathCopy(
      String path,
      NodeId node,
      Optional<Mode> mode,
      boolean needed,
      List<Service> services,
      List<String> stacks) {
    this(path, node, mode, needed, services, stacks, false, Optional.empty());
  }

  static PathCopy unmounted(String path, String nodeId, List<String> stacks) {
    return new PathCopy(path, new NodeId(nodeId), Optional.empty(), true, List.of(), stacks);
  }

  boolean isSaved() {
    return mode.isPresent() && mode.get() != Mode.OFF;
  }

  /**
   * Whether the path is saved, and not merely {@code byDefault}. The other data of its tasks is
   * then saved and restored only together with it.
   */
  boolean isRequired() {
    return isSaved() && !byDefault;
  }

  List<Service> writers() {
    return services.stream()
        .filter(service ->
            HostData.mounts(service.spec().getTask())
                .anyMatch(mount -> mount.writes() && mount.path().equals(path)))
        .toList();
  }

  /** Whether the path's tasks must wait if a restore cannot bring its files. */
  boolean isAwaited() {
    return needed && !mode.equals(Optional.of(Mode.OFF));
  }

  /**
   * Whether {@code other} is the same path on the same node, or is saved as a part of this path.
   */
  boolean includes(PathCopy other) {
    return node.equals(other.node)
        && (path.equals(other.path) || (isSaved() && other.path.startsWith(path + "/")));
  }

  /** Merges an included copy into this one. If their modes differ, the safest one counts. */
  PathCopy with(PathCopy included) {
    return new PathCopy(
        path,
        node,
        Stream.concat(mode.stream(), included.mode.stream())
            .min(Comparator.comparingInt(BackupCoverage.SAFEST_FIRST::indexOf)),
        needed || included.needed,
        Stream.concat(services.stream(), included.services.stream()).distinct().toList(),
        Stream.concat(stacks.stream(), included.stacks.stream()).distinct().toList(),
        byDefault && !included.isRequired(),
        omission);
  }

  PathCopy saved(Mode chosen, boolean failsAlone) {
    return new PathCopy(
        path, node, Optional.of(chosen), needed, services, stacks, failsAlone, Optional.empty());
  }

  PathCopy omitted(PathOmission why) {
    return new PathCopy(
        path, node, Optional.empty(), needed, services, stacks, false, Optional.of(why));
  }

  boolean is(VolumeBackup backup) {
    return backup.getName().equals(path) && backup.getNodeId().equals(node.value());
  }

  VolumeBackup describe(Snapshot state) {
    VolumeBackup.Builder backup = VolumeBackup.newBuilder();
    ProjectPaths.describe(state, this, backup);
    return backup
        .setName(path)
        .setNodeId(node.value())
        .setNodeName(state.nodeName(node))
        .setMode(mode.orElse(Mode.OFF))
        .addAllStacks(stacks)
        .setByDefault(byDefault)
        .setMayBeMissing(
            services.isEmpty()
                || BackupCatalog.latest(state).stream()
                    .flatMap(latest -> latest.getVolumesList().stream())
                    .noneMatch(saved -> is(saved) && saved.hasSnapshot()))
        .build();
  }
}
