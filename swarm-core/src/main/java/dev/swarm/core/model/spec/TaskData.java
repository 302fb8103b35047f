package dev.swarm.core.model.spec;

/**
 * The data that a task can keep. Requests, stored records and backups carry only a name, which
 * {@link #named} parses. Switch over the result if the kinds are handled differently, so that the
 * compiler finds a forgotten one. See {@code docs/design/task-data.md} for the model.
 */
public sealed interface TaskData {
  /** Data on one node's disk. Backups save only this. */
  sealed interface OnNode extends TaskData {}

  /** A node's copy of a named volume. */
  record Volume(String name) implements OnNode {}

  /** A directory or file of the host, by its absolute path. */
  record HostPath(String path) implements OnNode {}

  /** A volume in a storage system. Only the cluster's state shows that a name means one. */
  record ClusterVolume(String name) implements TaskData {}

  /** Parses a name in a backup or a request. No volume's name starts with a slash. */
  static OnNode named(String name) {
    return name.startsWith("/") ? new HostPath(name) : new Volume(name);
  }

  /** Returns, for example, {@code volume data} or {@code host path /srv}. */
  default String describe() {
    return switch (this) {
      case Volume(String name) -> "volume " + name;
      case HostPath(String path) -> "host path " + path;
      case ClusterVolume(String name) -> "cluster volume " + name;
    };
  }
}
