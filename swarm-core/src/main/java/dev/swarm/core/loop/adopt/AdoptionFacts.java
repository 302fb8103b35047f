package dev.swarm.core.loop.adopt;

import dev.swarm.core.api.Privilege;
import dev.swarm.core.model.AnonymousData;
import java.util.List;
import java.util.Set;

/**
 * The facts about this machine that an adoption check needs besides Docker's state.
 *
 * @param directory Docker's {@code swarm} directory
 * @param defaultDirectory whether {@code swarm adopt} finds the directory without {@code --from}
 * @param dockerRunning whether Docker's manager still runs
 * @param hasEngine whether the daemon is configured to use a container engine
 * @param privileges the privileges that the daemon allows
 * @param anonymousData the anonymous volumes that this node's tasks have written
 */
public record AdoptionFacts(
    String directory,
    boolean defaultDirectory,
    boolean dockerRunning,
    boolean hasEngine,
    Set<Privilege> privileges,
    List<AnonymousData> anonymousData) {
  public AdoptionFacts {
    privileges = Set.copyOf(privileges);
    anonymousData = List.copyOf(anonymousData);
  }
}
