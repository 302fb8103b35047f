package dev.swarm.core.operation.proxy;

import dev.swarm.core.model.spec.PasswordFile;
import dev.swarm.core.model.spec.RouteOptions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The conditions that a request must all meet.
 *
 * @param allowed lists of subnets; the client must be in each list
 * @param exemptsPreflights whether CORS preflights need no credentials
 * @param trustsIdentity whether some task relies on identity headers, so that visitors must not
 *     send them
 */
record AccessRules(
    List<List<String>> allowed,
    List<PasswordFile> passwords,
    List<AuthService> auths,
    boolean exemptsPreflights,
    boolean trustsIdentity) {
  static final AccessRules OPEN = new AccessRules(List.of(), List.of(), List.of(), true, false);

  static AccessRules of(RouteOptions options, Optional<AuthService> auth, boolean trustsIdentity) {
    return new AccessRules(
        allowed(options),
        options.passwords().stream().toList(),
        auth.stream().toList(),
        options.corsPreflight() || !options.needsCredentials(),
        trustsIdentity);
  }

  /** A redirect needs no credentials. */
  static AccessRules ofRedirect(RouteOptions options) {
    return new AccessRules(allowed(options), List.of(), List.of(), true, false);
  }

  private static List<List<String>> allowed(RouteOptions options) {
    return options.allowed().isEmpty() ? List.of() : List.of(options.allowed());
  }

  AccessRules and(AccessRules other) {
    return new AccessRules(
        union(allowed, other.allowed),
        union(passwords, other.passwords),
        union(auths, other.auths),
        exemptsPreflights && other.exemptsPreflights,
        trustsIdentity || other.trustsIdentity);
  }

  private static <T> List<T> union(List<T> one, List<T> other) {
    return Stream.concat(one.stream(), other.stream()).distinct().toList();
  }

  boolean needsCredentials() {
    return !passwords.isEmpty() || !auths.isEmpty();
  }

  boolean isRestricted() {
    return !allowed.isEmpty() || needsCredentials();
  }
}
