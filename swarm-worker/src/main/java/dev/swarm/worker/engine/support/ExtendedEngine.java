package dev.swarm.worker.engine.support;

import dev.swarm.worker.engine.Engine;
import java.util.Optional;

/** An engine with operations that only the agent uses, and that are not part of the API. */
public interface ExtendedEngine extends Engine {
  /** Returns the plugins for cluster volumes. By default the engine has none. */
  default Optional<CsiHost> csi() {
    return Optional.empty();
  }

  /** Sets the receiver of the calls that may wait for a task's mounts. */
  default void reportMountWaits(MountWaits waits) {}

  static Optional<CsiHost> csiOf(Engine engine) {
    return engine instanceof ExtendedEngine extended ? extended.csi() : Optional.empty();
  }

  static void reportMountWaitsOf(Engine engine, MountWaits waits) {
    if (engine instanceof ExtendedEngine extended) {
      extended.reportMountWaits(waits);
    }
  }
}
