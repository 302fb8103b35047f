package dev.swarm.manager.rpc.access;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.Attribution;
import dev.swarm.manager.rpc.audit.AuditLog;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.manager.rpc.tls.CallerAddress;
import dev.swarm.manager.rpc.tls.CallingUser;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Authorizes and audits calls on the manager that serves them, after the caller is authenticated.
 *
 * @param methods by full name; no user may call another method
 */
public record RoleInterceptor(
    Map<String, MethodAccess> methods, Supplier<Snapshot> state, AuditLog audit)
    implements ServerInterceptor {

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Optional<Principal> user = CallingUser.current();
    MethodAccess access = methods.get(call.getMethodDescriptor().getFullMethodName());
    if (user.isPresent() && (access == null || !user.get().role().includes(access.role()))) {
      String operation = CheckedCall.operation(call);
      String why =
          "user %s has the role %s and may not call %s, which %s"
              .formatted(
                  user.get().name(),
                  word(user.get().role()),
                  operation,
                  access == null ? "is not for users" : "needs the role " + word(access.role()));
      audit.from(CallerAddress.current()).denied(user.get().name(), operation, "", why);
      call.close(
          DenialAuditor.audited(Status.PERMISSION_DENIED.withDescription(why)), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    Permissions permissions = new Permissions(user);
    if (access == null
        || !(access.audited()
            || permissions.isRestricted()
            || (user.isPresent() && JoinTokenReads.isPossible(call.getMethodDescriptor())))) {
      return next.startCall(call, headers);
    }
    String caller =
        user.map(Principal::name)
            .orElseGet(() -> "node " + state.get().nodeName(Caller.currentNode()));
    CheckedCall<Q, R> checked =
        new CheckedCall<>(
            call, access, permissions, caller, state, audit.from(CallerAddress.current()));
    return checked.listener(
        Contexts.interceptCall(Attribution.context(checked::attribution), checked, headers, next));
  }

  static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
