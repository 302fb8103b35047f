package dev.swarm.manager.tls;

import dev.swarm.core.access.Principal;
import io.grpc.Context;
import java.util.Optional;

/** The user on whose behalf the current gRPC call or HTTP request runs. */
public final class CallingUser {
  private static final Context.Key<Principal> KEY = Context.key("swarm-user");

  private CallingUser() {}

  /** Returns the user; empty for a node, and for a client of the daemon's own sockets. */
  public static Optional<Principal> current() {
    return Optional.ofNullable(KEY.get());
  }

  /** Returns a child of the current context in which calls run on behalf of {@code user}. */
  public static Context as(Principal user) {
    return Context.current().withValue(KEY, user);
  }
}
