package dev.swarm.core.auth.user;

import com.google.protobuf.MessageOrBuilder;
import dev.swarm.core.auth.DomainGrants;
import dev.swarm.core.auth.Grant;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.NameRules;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.UserRole;
import dev.swarm.v1.UserSpec;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Validates users' specs, and converts them to and from principals. */
public final class UserSpecs {
  private static final int GRANTS_MAX = 32;
  private static final Pattern STACK = Pattern.compile("[\\w.*-]{1,63}");

  private static final Pattern VOLUME = Pattern.compile("(cluster:|group:)?[\\w.{}-]{1,255}");
  private static final Pattern SETTING = Pattern.compile("[\\w.]+(=\\p{Print}{1,255})?");

  private UserSpecs() {}

  public static UserSpec of(Principal user) {
    UserSpec.Builder spec = UserSpec.newBuilder();
    user.grants().forEach((kind, names) -> kind.set(spec, "", names));
    return spec.setName(user.name())
        .setRole(
            switch (user.role()) {
              case VIEWER -> UserRole.USER_ROLE_VIEWER;
              case DEPLOYER -> UserRole.USER_ROLE_DEPLOYER;
              case ADMIN -> UserRole.USER_ROLE_ADMIN;
            })
        .build();
  }

  static Optional<Rejection> check(UserSpec spec) {
    boolean deployer = spec.getRole() == UserRole.USER_ROLE_DEPLOYER;
    return NameRules.fileName("user", spec.getName())
        .or(() ->
            Checks.refuseIf(
                spec.getRole() == UserRole.USER_ROLE_UNSPECIFIED
                    || spec.getRole() == UserRole.UNRECOGNIZED,
                "a user needs a role: viewer, deployer or admin"))
        .or(() ->
            Checks.refuseIf(
                !deployer && !Principal.of(spec).grants().isEmpty(),
                "only a deployer has stacks and other grants: the other roles apply to the"
                    + " whole swarm"))
        .or(() ->
            Checks.refuseIf(
                deployer && spec.getStacksCount() == 0,
                "a deployer needs at least one stack, such as 'shop' or 'shop-*'"))
        .or(() -> Checks.each(List.of(Grant.values()), kind -> check(kind, kind.get(spec, ""))));
  }

  private static Optional<Rejection> check(Grant kind, List<String> names) {
    return Checks.range(names.size(), 0, GRANTS_MAX, "the number of a user's " + kind.noun() + "s")
        .or(() -> Checks.each(names, name -> checkGrant(kind, name)));
  }

  private static Optional<Rejection> checkGrant(Grant kind, String name) {
    return switch (kind) {
      case STACK, DELETE_VOLUMES -> checkStack(name);
      case NETWORK -> NameRules.dnsLabel(kind.noun(), name);
      case SECRET, CONFIG -> NameRules.fileName(kind.noun(), name);
      case VOLUME ->
          Checks.refuseIf(
              !VOLUME.matcher(name).matches(), "'%s' is not a valid volume name".formatted(name));
      case SETTING ->
          Checks.refuseIf(
              !SETTING.matcher(name).matches()
                  || !Grant.SETTING_KEYS.contains(name.split("=", 2)[0]),
              "cannot grant the setting '%s': use KEY or KEY=VALUE, such as ulimits=memlock, with one of the keys %s"
                  .formatted(name, String.join(", ", Grant.SETTING_KEYS)));
    };
  }

  /** Checks the grants that a request adds. An earlier version may have stored others. */
  static Optional<Rejection> checkAdded(Snapshot state, MessageOrBuilder request, String prefix) {
    if (!Grant.DELETE_VOLUMES.get(request, prefix).isEmpty()
        && !state.has(ClusterFeature.VOLUME_DELETION)) {
      return Optional.of(Refuse.precondition(ClusterFeature.VOLUME_DELETION.refusal()));
    }
    return Checks.each(
        Grant.SETTING.get(request, prefix),
        setting ->
            Checks.refuseIf(
                DomainGrants.isMalformed(setting),
                "cannot grant the setting '%s': use one domain in lower case, such as shop.example.com, or *.example.com for the names below a domain"
                    .formatted(setting)));
  }

  private static Optional<Rejection> checkStack(String pattern) {
    return Checks.refuseIf(
        !STACK.matcher(pattern).matches(),
        "'%s' is not a valid stack pattern: use at most 63 letters, digits, -, _ and ., and * for any characters"
            .formatted(pattern));
  }
}
