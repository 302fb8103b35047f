package dev.swarm.core.access;

import java.util.List;

/**
 * An authenticated user, or a task with a read-only socket.
 *
 * @param stacks the glob patterns of the stacks that a deployer operates
 * @param networks the names of the networks outside those stacks that a deployer's services may use
 */
public record Principal(String name, Role role, List<String> stacks, List<String> networks) {
  public Principal {
    stacks = List.copyOf(stacks);
    networks = List.copyOf(networks);
  }
}
