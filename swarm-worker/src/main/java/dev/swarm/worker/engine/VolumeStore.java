package dev.swarm.worker.engine;

import dev.swarm.core.PublicApi;
import dev.swarm.v1.ComposeContainer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An engine's named volumes. Methods may block, must be thread-safe, and fail with an unchecked
 * exception whose message is for users.
 */
@PublicApi
public interface VolumeStore {
  /**
   * A named volume.
   *
   * @param directory the data, if it is a plain directory on this machine. All such directories
   *     must be on one file system, each in a parent directory that containers do not see
   */
  record Volume(String name, String driver, Map<String, String> labels, Optional<Path> directory) {}

  /** A running container's mount of a volume. */
  record Use(String volume, String container, boolean isTask, boolean writable) {}

  List<Volume> list();

  default Optional<Volume> find(String name) {
    return list().stream().filter(volume -> volume.name().equals(name)).findFirst();
  }

  /**
   * Calls {@code changed} when a volume may have been written or removed, in place of an earlier
   * listener.
   */
  default void whenChanged(Runnable changed) {}

  List<Use> uses();

  /** Whether the source of a bind mount is the same file for the engine and for this process. */
  default boolean sharesHostPaths() {
    return false;
  }

  /** Returns the host path of a volume that exists and has the option {@code o: bind}. */
  default Optional<String> boundPath(String name) {
    return Optional.empty();
  }

  /** Returns the containers of a Docker Compose project, including stopped ones. */
  default List<ComposeContainer> composeContainers(String project) {
    return List.of();
  }

  /** Creates an empty volume with a directory, or returns the volume that has the name. */
  Volume create(String name, Map<String, String> labels);

  /** Deletes a volume and its data. Fails if a container needs the volume. */
  void remove(String name);
}
