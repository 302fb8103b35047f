package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.VolumeDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The kind of persistent storage that a task writes: none, shared or node-local. */
public enum Storage {
  /** Nothing that outlives the task: no mounts, or read-only, anonymous or in-memory ones. */
  NONE,
  /** A bind mount, or a volume that other nodes may reach as well. */
  SHARED,
  /** A named volume on the node's own disk. */
  LOCAL;

  private static final Set<String> ENGINE_SOCKETS = Set.of("docker.sock", "podman.sock");

  private static final Set<String> NETWORK_FILE_SYSTEMS =
      Set.of("nfs", "nfs4", "cifs", "smb3", "smbfs", "ceph", "glusterfs", "lustre", "9p");
  private static final Set<String> CLUSTER_FILE_SYSTEMS =
      Set.of("beegfs", "gfs2", "gpfs", "ocfs2", "virtiofs");

  /** Classifies the task's mounts; LOCAL takes precedence over SHARED. */
  public static Storage of(TaskSpec spec) {
    Storage highest = NONE;
    for (Mount mount : spec.getContainer().getMountsList()) {
      Storage kind = of(mount);
      if (kind.compareTo(highest) > 0) {
        highest = kind;
      }
    }
    return highest;
  }

  public static Storage of(Mount mount) {
    if (mount.getReadonly()) {
      return NONE;
    }
    return switch (mount.getType()) {
      case BIND -> isEngineSocket(mount.getSource()) ? NONE : SHARED;
      case VOLUME -> ofVolume(mount);
      case CLUSTER -> SHARED;
      case TMPFS, NPIPE, IMAGE, UNRECOGNIZED -> NONE;
    };
  }

  /** Whether the mount reads or writes a node-local volume. */
  public static boolean isLocal(Mount mount) {
    return mount.getType() == Mount.Type.VOLUME && ofVolume(mount) == LOCAL;
  }

  /** Whether the task reads or writes a node-local volume. */
  public static boolean mountsLocal(TaskSpec spec) {
    return spec.getContainer().getMountsList().stream().anyMatch(Storage::isLocal);
  }

  /** Returns the first host path that the task can write. */
  public static Optional<String> writtenHostPath(TaskSpec spec) {
    return spec.getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() == Mount.Type.BIND && of(mount) != NONE)
        .map(Mount::getSource)
        .findFirst();
  }

  /** Names the task's node-local volumes for a message: {@code volume pgdata}. */
  public static String describeLocal(TaskSpec spec) {
    List<String> names =
        spec.getContainer().getMountsList().stream()
            .filter(Storage::isLocal)
            .map(Mount::getSource)
            .distinct()
            .toList();
    return (names.size() == 1 ? "volume " : "volumes ") + String.join(", ", names);
  }

  /** Whether a file system of this type may have the same files on other nodes. */
  public static boolean isSharedFileSystem(String type) {
    // The type fuseblk is for a local disk.
    return NETWORK_FILE_SYSTEMS.contains(type)
        || CLUSTER_FILE_SYSTEMS.contains(type)
        || type.equals("fuse")
        || type.startsWith("fuse.");
  }

  private static boolean isEngineSocket(String path) {
    return ENGINE_SOCKETS.contains(path.substring(path.lastIndexOf('/') + 1));
  }

  private static Storage ofVolume(Mount mount) {
    Driver driver = mount.getVolumeOptions().getDriverConfig();
    return of(describe(mount.getSource(), driver.getName(), driver.getOptionsMap()));
  }

  /** Whether the node reports that the data of its volume {@code name} is not on its own disk. */
  public static boolean isShared(NodeDescription node, String name) {
    for (VolumeDescription volume : node.getEngine().getVolumesList()) {
      if (volume.getName().equals(name)) {
        return of(volume) == SHARED;
      }
    }
    return false;
  }

  /** Keeps only what classifies a volume, because its options can hold passwords. */
  public static VolumeDescription describe(
      String name, String driver, Map<String, String> options) {
    return VolumeDescription.newBuilder()
        .setName(name)
        .setDriver(driver)
        .setType(options.getOrDefault("type", ""))
        .setHasAddress(("," + options.getOrDefault("o", "")).contains(",addr="))
        .build();
  }

  public static Storage of(VolumeDescription volume) {
    String type = volume.getType();
    boolean localDriver = volume.getDriver().isEmpty() || volume.getDriver().equals("local");
    if (localDriver && (NETWORK_FILE_SYSTEMS.contains(type) || volume.getHasAddress())) {
      return SHARED; // the options select the data, whatever the volume's name
    }
    if (isPerTask(volume.getName()) || (localDriver && type.equals("tmpfs"))) {
      return NONE;
    }
    return localDriver ? LOCAL : SHARED;
  }

  /** Whether every task gets a new volume: it is anonymous, or named after the task. */
  public static boolean isPerTask(String name) {
    return name.isEmpty()
        || (name.contains("{{") && (name.contains(".Task.ID") || name.contains(".Task.Name")));
  }
}
