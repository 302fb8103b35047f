package dev.swarm.manager;

import dev.swarm.core.auth.Role;
import dev.swarm.core.model.wire.Bounds;
import dev.swarm.manager.rpc.access.MethodAccess;
import dev.swarm.manager.rpc.tls.Access;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The registration of a gRPC service: its handlers, and the rules by which {@link GrpcServers}
 * serves them.
 *
 * @param access who may call, by the service's full name, and by full method name for exceptions
 * @param users the users who may call, by full method name; no user may call another method
 * @param limits the limits on request fields; if empty, only the total size limit applies
 * @param nonBlockingMethods the full names of the methods that run on the connection's event loop
 */
record GrpcService(
    ServerServiceDefinition handlers,
    Map<String, Access> access,
    Map<String, MethodAccess> users,
    Optional<Bounds> limits,
    Routing routing,
    Set<String> nonBlockingMethods) {

  enum Routing {
    /** Served in process and over TCP. A follower forwards each call to the leader. */
    LEADER,
    /** Served in process and over TCP by the manager that receives the call, leader or not. */
    ANY_MANAGER,
    /** Served over TCP only, and authorized only on arrival. */
    RAFT
  }

  /** Registers a service that the leader serves, with handlers that may block. */
  static GrpcService of(BindableService service, Access callers, Bounds limits) {
    return of(service, callers, Optional.of(limits), Routing.LEADER);
  }

  static GrpcService raft(BindableService service) {
    return of(service, Access.LOG_MEMBER, Optional.empty(), Routing.RAFT).nonBlocking();
  }

  private static GrpcService of(
      BindableService service, Access callers, Optional<Bounds> limits, Routing routing) {
    ServerServiceDefinition handlers = service.bindService();
    String name = handlers.getServiceDescriptor().getName();
    return new GrpcService(handlers, Map.of(name, callers), Map.of(), limits, routing, Set.of());
  }

  /** Gives one method other callers than the rest of the service. */
  GrpcService except(MethodDescriptor<?, ?> method, Access callers) {
    Map<String, Access> all = new HashMap<>(access);
    all.put(nameOf(method), callers);
    return new GrpcService(handlers, Map.copyOf(all), users, limits, routing, nonBlockingMethods);
  }

  /** Opens methods, given by their bare names, to users who have at least {@code role}. */
  GrpcService allow(Role role, String... methods) {
    return allow(new MethodAccess(role, false), methods);
  }

  private GrpcService allow(MethodAccess callers, String... methods) {
    Map<String, MethodAccess> all = new HashMap<>(users);
    for (String method : methods) {
      all.put(checked(handlers.getServiceDescriptor().getName() + "/" + method), callers);
    }
    return new GrpcService(handlers, access, Map.copyOf(all), limits, routing, nonBlockingMethods);
  }

  /** Like {@link #allow}, for methods that change something or disclose secret data. */
  GrpcService allowAudited(Role role, String... methods) {
    return allow(new MethodAccess(role, true), methods);
  }

  GrpcService onAnyManager() {
    return new GrpcService(
        handlers, access, users, limits, Routing.ANY_MANAGER, nonBlockingMethods);
  }

  /** Declares that no handler of the service ever blocks. */
  GrpcService nonBlocking() {
    return nonBlocking(handlers.getServiceDescriptor().getMethods());
  }

  /** Declares that the handlers of {@code methods}, and no others, never block. */
  GrpcService nonBlocking(Collection<MethodDescriptor<?, ?>> methods) {
    Set<String> names = methods.stream().map(this::nameOf).collect(Collectors.toUnmodifiableSet());
    return new GrpcService(handlers, access, users, limits, routing, names);
  }

  /** Returns the access levels of all {@code services}. Fails if one is registered twice. */
  static Map<String, Access> accessOf(List<GrpcService> services) {
    return services.stream()
        .flatMap(service -> service.access.entrySet().stream())
        .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private String nameOf(MethodDescriptor<?, ?> method) {
    return checked(method.getFullMethodName());
  }

  private String checked(String name) {
    if (handlers.getMethod(name) == null) {
      throw new IllegalArgumentException(
          name + " is not a method of " + handlers.getServiceDescriptor().getName());
    }
    return name;
  }
}
