package dev.swarm.core.auth;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** An authenticated user, or a task with a read-only socket. Only a deployer has grants. */
public record Principal(String name, Role role, Map<Grant, List<String>> grants) {
  public Principal {
    grants =
        grants.entrySet().stream()
            .filter(kind -> !kind.getValue().isEmpty())
            .collect(
                Collectors.toUnmodifiableMap(
                    Map.Entry::getKey, kind -> List.copyOf(kind.getValue())));
  }

  public Principal(String name, Role role, List<String> stacks, List<String> networks) {
    this(name, role, Map.of(Grant.STACK, stacks, Grant.NETWORK, networks));
  }

  public List<String> granted(Grant kind) {
    return grants.getOrDefault(kind, List.of());
  }

  /** Returns the glob patterns of the stacks that a deployer operates. */
  public List<String> stacks() {
    return granted(Grant.STACK);
  }

  public List<String> networks() {
    return granted(Grant.NETWORK);
  }
}
