package dev.swarm.worker.engine.support;

import dev.swarm.worker.engine.VolumeStore;
import java.util.Optional;
import java.util.function.Consumer;

/** A volume store with operations that only the agent uses, and that are not part of the API. */
public interface ExtendedVolumeStore extends VolumeStore {
  /** Returns empty if the engine's volumes cannot be backed up. */
  default Optional<BackupTools> backupTools() {
    return Optional.empty();
  }

  /** Returns empty if Docker Compose cannot use the engine. */
  default Optional<NameHolder> nameHolder() {
    return Optional.empty();
  }

  /** Returns empty if the engine has no prune. */
  default Optional<VolumeHolder> volumeHolder() {
    return Optional.empty();
  }

  /** Returns empty if the engine has no anonymous volumes. */
  default Optional<AnonymousVolumeFinder> anonymousVolumes() {
    return Optional.empty();
  }

  /** Returns empty for an application's store. */
  static Optional<ExtendedVolumeStore> of(VolumeStore store) {
    return store instanceof ExtendedVolumeStore extended ? Optional.of(extended) : Optional.empty();
  }

  /**
   * Sets a listener that gets a task's ID before the removal of a volume removes the ended task's
   * container. The listener may block.
   */
  default void beforeTaskRemoval(Consumer<String> listener) {}
}
