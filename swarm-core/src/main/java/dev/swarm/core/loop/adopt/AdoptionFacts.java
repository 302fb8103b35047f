package dev.swarm.core.loop.adopt;

import dev.swarm.core.api.Privilege;
import java.util.Set;

/**
 * The facts about this machine that an adoption check needs besides Docker's state.
 *
 * @param directory Docker's {@code swarm} directory
 * @param defaultDirectory whether {@code swarm adopt} finds the directory without {@code --from}
 * @param dockerRunning whether Docker's manager still runs
 * @param hasEngine whether the daemon is configured to use a container engine
 * @param privileges the privileges that the daemon allows
 */
public record AdoptionFacts(
    String directory,
    boolean defaultDirectory,
    boolean dockerRunning,
    boolean hasEngine,
    Set<Privilege> privileges) {
  public AdoptionFacts {
    privileges = Set.copyOf(privileges);
  }
}
