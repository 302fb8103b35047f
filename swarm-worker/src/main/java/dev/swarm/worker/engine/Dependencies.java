package dev.swarm.worker.engine;

import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.Secret;
import java.util.Optional;

/** The secrets and configs that were assigned to this node. An immutable view. */
@PublicApi
public interface Dependencies {
  /** Returns the secret {@code id}, or the task's own copy of it if the manager sent one. */
  Optional<Secret> secret(String id, String taskId);

  Optional<Config> config(String id);
}
