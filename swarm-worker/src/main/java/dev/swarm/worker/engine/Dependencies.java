package dev.swarm.worker.engine;

import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.Secret;
import java.util.Optional;

/** The secrets and configs that were assigned to this node. An immutable view. */
@PublicApi
public interface Dependencies {
  /**
   * Returns the secret {@code id}, preferring a value that the manager sent only for task {@code
   * taskId}.
   */
  Optional<Secret> secret(String id, String taskId);

  Optional<Config> config(String id);
}
