package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import dev.swarm.worker.engine.Engine;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Creates a task runtime that needs the node's ID or state directory, which exist only once the
 * node is in a swarm.
 */
@FunctionalInterface
@PublicApi
public interface EngineFactory {
  /**
   * Called whenever the node starts its agent, for example after a join or a restart. The node
   * closes the engine when the agent stops.
   *
   * @param stateDirectory the node's swarm state, which is deleted when the node leaves; the engine
   *     may create a subdirectory with a name of its own
   */
  Engine open(String nodeId, Path stateDirectory) throws IOException;
}
