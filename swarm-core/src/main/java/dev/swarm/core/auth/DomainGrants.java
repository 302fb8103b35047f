package dev.swarm.core.auth;

import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.DomainWildcards;

/** Interprets the settings {@code domains=NAME} and {@code domains=*.NAME} of a deployer. */
public final class DomainGrants {
  private static final String PREFIX = "domains=";

  private DomainGrants() {}

  /** Whether the user has the names below one of the domain's parents, at any depth. */
  public static boolean coverParentOf(Principal user, String domain) {
    return user.granted(Grant.SETTING).stream()
        .filter(setting -> setting.startsWith(PREFIX))
        .map(setting -> setting.substring(PREFIX.length()))
        .anyMatch(name -> DomainWildcards.isWildcard(name) && domain.endsWith(name.substring(1)));
  }

  /** Whether a setting grants a domain that no route can have. */
  public static boolean isMalformed(String setting) {
    if (!setting.startsWith(PREFIX)) {
      return false;
    }
    String name = setting.substring(PREFIX.length());
    return !DomainRoute.isDomain(name) && !DomainWildcards.isWildcard(name);
  }
}
