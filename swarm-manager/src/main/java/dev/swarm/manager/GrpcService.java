package dev.swarm.manager;

import com.google.common.base.Suppliers;
import dev.swarm.core.auth.Role;
import dev.swarm.core.model.wire.Bounds;
import dev.swarm.manager.rpc.access.MethodAccess;
import dev.swarm.manager.rpc.tls.Access;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The registration of a gRPC service: its handlers, and the rules by which {@link GrpcServers}
 * serves them. The handlers are created at the service's first call, because that loads the classes
 * of all its messages, and most managers need few services.
 *
 * @param name the service's full name
 * @param definition creates the handlers once
 * @param access who may call, by the service's full name, and by full method name for exceptions
 * @param users the users who may call, by full method name; no user may call another method
 * @param limits the limits on request fields; if empty, only the total size limit applies
 * @param nonBlockingNames the full names of the service, or of its methods, if they run on the
 *     connection's event loop
 */
record GrpcService(
    String name,
    Supplier<ServerServiceDefinition> definition,
    Map<String, Access> access,
    Map<String, MethodAccess> users,
    Optional<Bounds> limits,
    Routing routing,
    Set<String> nonBlockingNames) {

  enum Routing {
    /** Served in process and over TCP. A follower forwards each call to the leader. */
    LEADER,
    /** Served in process and over TCP by the manager that receives the call, leader or not. */
    ANY_MANAGER,
    /** Served over TCP only, and authorized only on arrival. */
    RAFT
  }

  /** Registers a service that the leader serves, with handlers that may block. */
  static GrpcService of(
      String name, Supplier<BindableService> service, Access callers, Bounds limits) {
    return of(name, service, callers, Optional.of(limits), Routing.LEADER);
  }

  private static GrpcService of(
      String name,
      Supplier<BindableService> service,
      Access callers,
      Optional<Bounds> limits,
      Routing routing) {
    Supplier<ServerServiceDefinition> definition =
        Suppliers.memoize(() -> service.get().bindService())::get;
    return new GrpcService(
        name, definition, Map.of(name, callers), Map.of(), limits, routing, Set.of());
  }

  static GrpcService raft(String name, BindableService service) {
    return of(name, () -> service, Access.LOG_MEMBER, Optional.empty(), Routing.RAFT).nonBlocking();
  }

  /** Gives one method, given by its bare name, other callers than the rest of the service. */
  GrpcService except(String method, Access callers) {
    Map<String, Access> all = new HashMap<>(access);
    all.put(fullName(method), callers);
    return new GrpcService(
        name, definition, Map.copyOf(all), users, limits, routing, nonBlockingNames);
  }

  /** Opens methods, given by their bare names, to users who have at least {@code role}. */
  GrpcService allow(Role role, String... methods) {
    return allow(new MethodAccess(role, false), methods);
  }

  private GrpcService allow(MethodAccess callers, String... methods) {
    Map<String, MethodAccess> all = new HashMap<>(users);
    for (String method : methods) {
      all.put(fullName(method), callers);
    }
    return new GrpcService(
        name, definition, access, Map.copyOf(all), limits, routing, nonBlockingNames);
  }

  /** Like {@link #allow}, for methods that change something or disclose secret data. */
  GrpcService allowAudited(Role role, String... methods) {
    return allow(new MethodAccess(role, true), methods);
  }

  /** Runs {@code interceptor} just before the handlers, when the call has been authorized. */
  GrpcService intercept(ServerInterceptor interceptor) {
    Supplier<ServerServiceDefinition> intercepted =
        () -> ServerInterceptors.intercept(definition.get(), interceptor);
    return new GrpcService(name, intercepted, access, users, limits, routing, nonBlockingNames);
  }

  GrpcService onAnyManager() {
    return new GrpcService(
        name, definition, access, users, limits, Routing.ANY_MANAGER, nonBlockingNames);
  }

  /** Declares that no handler of the service ever blocks. */
  GrpcService nonBlocking() {
    return new GrpcService(name, definition, access, users, limits, routing, Set.of(name));
  }

  /** Declares that the handler of one method, given by its bare name, never blocks. */
  GrpcService nonBlocking(String method) {
    return new GrpcService(
        name, definition, access, users, limits, routing, Set.of(fullName(method)));
  }

  /** Returns the access levels of all {@code services}. Fails if one is registered twice. */
  static Map<String, Access> accessOf(List<GrpcService> services) {
    return services.stream()
        .flatMap(service -> service.access.entrySet().stream())
        .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Returns the handlers. Fails if a rule names another service, or a method that is missing. */
  ServerServiceDefinition handlers() {
    ServerServiceDefinition handlers = definition.get();
    String actual = handlers.getServiceDescriptor().getName();
    for (Set<String> names : List.of(access.keySet(), users.keySet(), nonBlockingNames)) {
      for (String named : names) {
        if (!named.equals(actual) && handlers.getMethod(named) == null) {
          throw new IllegalArgumentException(named + " is not a method of " + actual);
        }
      }
    }
    return handlers;
  }

  private String fullName(String method) {
    return MethodDescriptor.generateFullMethodName(name, method);
  }
}
