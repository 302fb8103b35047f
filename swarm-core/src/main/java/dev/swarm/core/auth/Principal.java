package dev.swarm.core.auth;

import dev.swarm.core.base.text.Glob;
import dev.swarm.v1.UserSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

  /** Converts a spec. A role that this version does not know gets the fewest permissions. */
  public static Principal of(UserSpec spec) {
    Role role =
        switch (spec.getRole()) {
          case USER_ROLE_ADMIN -> Role.ADMIN;
          case USER_ROLE_DEPLOYER -> Role.DEPLOYER;
          case USER_ROLE_VIEWER, USER_ROLE_UNSPECIFIED, UNRECOGNIZED -> Role.VIEWER;
        };
    return new Principal(
        spec.getName(),
        role,
        Stream.of(Grant.values())
            .collect(Collectors.toMap(kind -> kind, kind -> kind.get(spec, ""))));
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

  /** Explains why this user may not delete a stack's volumes, with the remedy. */
  public Optional<String> obstacleToDeletingVolumes(String stack) {
    if (role == Role.ADMIN) {
      return Optional.empty();
    }
    if (!matches(Grant.STACK, stack)) {
      return Optional.of("the user does not operate stack " + stack);
    }
    return matches(Grant.DELETE_VOLUMES, stack)
        ? Optional.empty()
        : Optional.of(
            "the user has no grant to delete the volumes of stack %s; an administrator can grant it with 'swarm user update %s --delete-volumes-add %1$s'"
                .formatted(stack, name));
  }

  private boolean matches(Grant kind, String stack) {
    return granted(kind).stream().anyMatch(pattern -> Glob.matches(pattern, stack));
  }
}
