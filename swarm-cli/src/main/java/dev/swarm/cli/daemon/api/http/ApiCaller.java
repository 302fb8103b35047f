package dev.swarm.cli.daemon.api.http;

import dev.swarm.core.auth.Principal;
import dev.swarm.manager.rpc.tls.AuthenticatedUser;
import dev.swarm.manager.rpc.tls.CallerAddress;
import dev.swarm.manager.rpc.tls.CallingUser;
import io.grpc.Context;
import java.util.Objects;
import java.util.Optional;

/**
 * The caller of an API request.
 *
 * @param stored present for a user from {@code swarm user create}, whom the leader checks again
 * @param address the IP address; empty for a Unix socket
 */
public record ApiCaller(Principal principal, Optional<AuthenticatedUser> stored, String address) {
  private static final Context.Key<ApiCaller> KEY = Context.key("swarm-api-caller");

  public static ApiCaller of(Principal principal) {
    return new ApiCaller(principal, Optional.empty(), "");
  }

  public static ApiCaller of(AuthenticatedUser user) {
    return new ApiCaller(user.principal(), Optional.of(user), "");
  }

  ApiCaller at(String clientAddress) {
    return new ApiCaller(principal, stored, clientAddress);
  }

  /** Returns the caller of the request that this thread serves, and fails on any other thread. */
  public static ApiCaller current() {
    return Objects.requireNonNull(KEY.get(), "this thread serves no API request");
  }

  /**
   * Returns a child of the current gRPC context in which this caller is the {@link CallingUser}.
   */
  public Context context() {
    return CallerAddress.at(
            stored.isPresent() ? CallingUser.as(stored.get()) : CallingUser.as(principal), address)
        .withValue(KEY, this);
  }
}
