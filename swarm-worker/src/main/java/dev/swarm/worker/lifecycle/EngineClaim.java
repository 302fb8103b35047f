package dev.swarm.worker.lifecycle;

import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.engine.Engine;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Reserves engines for one node. An agent removes every task of its engine that is not assigned to
 * it, so two nodes on one engine would stop each other's tasks.
 */
final class EngineClaim implements AutoCloseable {
  // Guarded by itself.
  private static final Set<Engine> CLAIMED = Collections.newSetFromMap(new IdentityHashMap<>());

  private List<Engine> engines; // guarded by CLAIMED

  /** Reserves all of the engines, or throws and reserves none. */
  EngineClaim(List<Engine> engines) {
    synchronized (CLAIMED) {
      if (engines.stream().anyMatch(CLAIMED::contains)) {
        throw new InvalidRequestException(
            "cannot start the node: another open node uses the same engine, and each would stop the"
                + " other's tasks; give each node its own engine, or close the other node first");
      }
      this.engines = List.copyOf(engines);
      CLAIMED.addAll(engines);
    }
  }

  @Override
  public void close() {
    synchronized (CLAIMED) {
      engines.forEach(CLAIMED::remove);
      engines = List.of();
    }
  }
}
