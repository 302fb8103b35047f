package dev.swarm.core.user;

import dev.swarm.core.access.Principal;
import dev.swarm.core.access.Role;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.NameRules;
import dev.swarm.core.plan.Rejection;
import dev.swarm.v1.UserRole;
import dev.swarm.v1.UserSpec;
import java.util.Optional;
import java.util.regex.Pattern;

/** Validates users' specs, and converts them to and from principals. */
public final class UserSpecs {
  private static final int GRANTS_MAX = 32;
  private static final Pattern STACK = Pattern.compile("[\\w.*-]{1,63}");

  private UserSpecs() {}

  /** Converts a spec. A role that this version does not know gets the fewest permissions. */
  public static Principal principal(UserSpec spec) {
    Role role =
        switch (spec.getRole()) {
          case USER_ROLE_ADMIN -> Role.ADMIN;
          case USER_ROLE_DEPLOYER -> Role.DEPLOYER;
          case USER_ROLE_VIEWER, USER_ROLE_UNSPECIFIED, UNRECOGNIZED -> Role.VIEWER;
        };
    return new Principal(spec.getName(), role, spec.getStacksList(), spec.getNetworksList());
  }

  public static UserSpec of(Principal user) {
    return UserSpec.newBuilder()
        .setName(user.name())
        .setRole(
            switch (user.role()) {
              case VIEWER -> UserRole.USER_ROLE_VIEWER;
              case DEPLOYER -> UserRole.USER_ROLE_DEPLOYER;
              case ADMIN -> UserRole.USER_ROLE_ADMIN;
            })
        .addAllStacks(user.stacks())
        .addAllNetworks(user.networks())
        .build();
  }

  static Optional<Rejection> check(UserSpec spec) {
    boolean deployer = spec.getRole() == UserRole.USER_ROLE_DEPLOYER;
    return NameRules.fileName("user", spec.getName())
        .or(
            () ->
                Checks.refuseIf(
                    spec.getRole() == UserRole.USER_ROLE_UNSPECIFIED
                        || spec.getRole() == UserRole.UNRECOGNIZED,
                    "a user needs a role: viewer, deployer or admin"))
        .or(
            () ->
                Checks.refuseIf(
                    !deployer && spec.getStacksCount() + spec.getNetworksCount() > 0,
                    "only a deployer has stacks and networks: the other roles apply to the whole"
                        + " swarm"))
        .or(
            () ->
                Checks.refuseIf(
                    deployer && spec.getStacksCount() == 0,
                    "a deployer needs at least one stack, such as 'shop' or 'shop-*'"))
        .or(
            () ->
                Checks.range(spec.getStacksCount(), 0, GRANTS_MAX, "the number of a user's stacks"))
        .or(
            () ->
                Checks.range(
                    spec.getNetworksCount(), 0, GRANTS_MAX, "the number of a user's networks"))
        .or(() -> Checks.each(spec.getStacksList(), UserSpecs::checkStack))
        .or(() -> Checks.each(spec.getNetworksList(), name -> NameRules.dnsLabel("network", name)));
  }

  private static Optional<Rejection> checkStack(String pattern) {
    return Checks.refuseIf(
        !STACK.matcher(pattern).matches(),
        "'%s' is not a valid stack pattern: use at most 63 letters, digits, -, _ and ., and * for any characters"
            .formatted(pattern));
  }
}
