package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import java.util.List;

/**
 * The result of rotating a secret or config.
 *
 * @param id the ID of the current version
 * @param version its number
 * @param rollouts the updated services; after a lost response, only those that the retry updated
 * @param warnings for example, about jobs that keep an older version
 */
@PublicApi
public record Rotation(String id, int version, List<Rollout> rollouts, List<String> warnings) {
  public Rotation {
    rollouts = List.copyOf(rollouts);
    warnings = List.copyOf(warnings);
  }
}
