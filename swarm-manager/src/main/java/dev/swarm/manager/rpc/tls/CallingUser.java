package dev.swarm.manager.rpc.tls;

import dev.swarm.core.auth.Principal;
import io.grpc.Context;
import java.util.Optional;

/**
 * The user on whose behalf the current gRPC call or HTTP request runs. The user travels with each
 * call that is made in this context on {@code Manager.localChannel()}.
 */
public final class CallingUser {
  private static final Context.Key<Principal> KEY = Context.key("swarm-user");
  private static final Context.Key<UserClaim> CLAIM = Context.key("swarm-user-claim");

  private CallingUser() {}

  /** Returns the user; empty for a node, and for a client of the daemon's own sockets. */
  public static Optional<Principal> current() {
    return Optional.ofNullable(KEY.get());
  }

  /**
   * Returns a child of the current context in which calls run on behalf of {@code user}, who is not
   * stored. The leader accepts these permissions as given.
   */
  public static Context as(Principal user) {
    return Context.current().withValues(KEY, user, CLAIM, new UserClaim.Asserted(user));
  }

  /**
   * Returns a child of the current context in which calls run on behalf of a stored user. The
   * leader looks the user up for each call.
   */
  public static Context as(AuthenticatedUser user) {
    return Context.current()
        .withValues(KEY, user.principal(), CLAIM, new UserClaim.Stored(user.certificate()));
  }

  /**
   * Returns a context with the current user, but without the current cancellation, deadline or
   * other values. Use it instead of {@link Context#ROOT}, in which calls would be an
   * administrator's.
   */
  public static Context detached() {
    return Context.ROOT.withValues(
        KEY, KEY.get(), CLAIM, CLAIM.get(), CallerAddress.KEY, CallerAddress.current());
  }

  /** Returns the current context, with the user of {@code claim} if that user is not stored. */
  static Context named(Optional<UserClaim> claim) {
    return claim.orElse(null) instanceof UserClaim.Asserted(Principal user)
        ? as(user)
        : Context.current();
  }

  static Optional<UserClaim> claim() {
    return Optional.ofNullable(CLAIM.get());
  }
}
