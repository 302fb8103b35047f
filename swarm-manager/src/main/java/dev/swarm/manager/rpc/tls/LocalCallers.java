package dev.swarm.manager.rpc.tls;

import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.IdentityHolder;
import docker.swarmkit.v1.NodeRole;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Contexts;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Optional;

/** Authenticates in-process calls: as the {@link CallingUser} if any, otherwise as this manager. */
public final class LocalCallers implements ServerInterceptor {
  private final IdentityHolder identity;
  private final CallerInterceptor users;

  public LocalCallers(IdentityHolder identity, Authority authority) {
    this.identity = identity;
    users = new CallerInterceptor(authority);
  }

  /** Makes an in-process channel send the user, because the server does not inherit the context. */
  public static Channel withCallingUser(Channel local) {
    return ClientInterceptors.intercept(
        local,
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            Optional<UserClaim> user = CallingUser.claim();
            String address = CallerAddress.current();
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
              @Override
              public void start(Listener<R> listener, Metadata headers) {
                UserClaim.write(user, headers);
                if (user.isPresent()) {
                  headers.put(CallerAddress.HEADER, address);
                }
                super.start(listener, headers);
              }
            };
          }
        });
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Optional<UserClaim> user;
    try {
      user = UserClaim.read(headers);
    } catch (CredentialException e) {
      return RejectedCallCloser.close(call, new Authority.Verdict.Denied(e.getMessage()));
    }
    if (user.isPresent() && !user.get().isOnlyAName()) {
      return users.admit(
          new CallerCredentials.User(Optional.empty(), user.get()),
          Optional.empty(),
          call,
          headers,
          next);
    }
    Caller self = new Caller.Node(identity.current().certificate(), NodeRole.MANAGER);
    return Contexts.interceptCall(
        CallingUser.named(user).withValue(Caller.KEY, self), call, headers, next);
  }
}
