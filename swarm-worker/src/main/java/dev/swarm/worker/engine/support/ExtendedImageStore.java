package dev.swarm.worker.engine.support;

import dev.swarm.core.base.io.AgentLink;
import dev.swarm.worker.engine.ImageStore;
import java.util.Optional;
import java.util.function.Supplier;

/** An image store that can also pull the images that were pushed to the managers. */
public interface ExtendedImageStore extends ImageStore {
  /** Receives the source of pushed images: the agent's connection, while it has a session. */
  void fetchPushedThrough(Supplier<Optional<AgentLink>> session);
}
