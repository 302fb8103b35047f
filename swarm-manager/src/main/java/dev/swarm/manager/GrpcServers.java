package dev.swarm.manager;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.ca.NodeCaService;
import dev.swarm.manager.raft.members.LeaderGate;
import dev.swarm.manager.rpc.access.DenialAuditor;
import dev.swarm.manager.rpc.access.RoleInterceptor;
import dev.swarm.manager.rpc.audit.AuditLog;
import dev.swarm.manager.rpc.edge.Edge;
import dev.swarm.manager.rpc.tls.Authority;
import dev.swarm.manager.rpc.tls.CallerAddress;
import dev.swarm.manager.rpc.tls.LocalCallers;
import dev.swarm.manager.rpc.tls.ManagerPort;
import dev.swarm.manager.rpc.tls.OpenCalls;
import dev.swarm.manager.rpc.tls.P521NodeDetector;
import dev.swarm.manager.rpc.tls.PortLoops;
import dev.swarm.manager.rpc.tls.RequestIds;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Serves a manager's gRPC services in-process and, if configured, on its TCP port. */
final class GrpcServers implements AutoCloseable {
  private static final int SHUTDOWN_SECONDS_MAX = 3;

  private final List<Server> servers = new ArrayList<>();
  private final Edge edge;
  private final OpenCalls calls;
  private final Supplier<Snapshot> state;
  private Optional<PortLoops> loops = Optional.empty();

  private GrpcServers(Edge edge, OpenCalls calls, Supplier<Snapshot> state) {
    this.state = state;
    this.calls = calls;
    this.edge = edge;
  }

  /**
   * Starts the in-process server and, if configured, the TCP server. TCP connections wait until
   * {@link #acceptConnections} is called.
   *
   * @param calls authorizes calls, and ends those that lose permission
   * @param edge limits incoming connections and messages
   * @param lineage checks the calls on the TCP port before their authorization
   * @throws IOException with a user-facing message if the port is in use
   */
  static GrpcServers open(
      ManagerOptions options,
      String localName,
      List<GrpcService> services,
      LeaderGate gate,
      Authority authority,
      OpenCalls calls,
      Supplier<Snapshot> state,
      Edge edge,
      P521NodeDetector p521Nodes,
      ServerInterceptor lineage)
      throws IOException {
    GrpcServers opened = new GrpcServers(edge, calls, state);
    try {
      // In-process calls run on the caller's thread: a handoff costs more than most calls.
      InProcessServerBuilder local =
          InProcessServerBuilder.forName(localName)
              .directExecutor()
              .intercept(new LocalCallers(options.identity(), authority))
              .intercept(new DeferredCallStart());
      List<GrpcService> inProcess =
          services.stream()
              .filter(service -> service.routing() != GrpcService.Routing.RAFT)
              .toList();
      opened.start(local, inProcess, options, gate);
      if (options.listen().isPresent()) {
        InetSocketAddress address = options.listen().get();
        NettyServerBuilder port =
            ManagerPort.builder(address, options.identity(), authority)
                .sslContext(
                    ManagerPort.nativeSslContext(options.identity(), p521Nodes::found, authority));
        PortLoops loops = new PortLoops();
        opened.loops = Optional.of(loops);
        loops.serve(port);
        edge.guard(
            port,
            services.stream()
                .flatMap(service -> service.nonBlockingNames().stream())
                .collect(Collectors.toUnmodifiableSet()));
        edge.holdConnections(port);
        port.intercept(new DenialAuditor(AuditLog.SHARED));
        port.intercept(lineage);
        try {
          opened.start(port, services, options, gate);
        } catch (IOException e) {
          throw new IOException("listen tcp " + HostPort.of(address) + ": " + reason(e), e);
        }
      }
      return opened;
    } catch (IOException | RuntimeException e) {
      opened.close();
      throw e;
    }
  }

  private void start(
      ServerBuilder<?> server, List<GrpcService> services, ManagerOptions options, LeaderGate gate)
      throws IOException {
    ServerInterceptor address = new CallerAddress(options.advertise().host());
    server.fallbackHandlerRegistry(
        new ServiceRegistry(services, service -> guard(service, gate, address)));
    servers.add(server.build().start());
  }

  private ServerServiceDefinition guard(
      GrpcService service, LeaderGate gate, ServerInterceptor address) {
    ServerInterceptor managerCapability = NodeCaService.program();
    ServerInterceptor roles = new RoleInterceptor(service.users(), state, AuditLog.SHARED);
    // The last interceptor runs first.
    List<ServerInterceptor> interceptors =
        switch (service.routing()) {
          case LEADER -> List.of(new RequestIds(), roles, calls, gate, managerCapability, address);
          case ANY_MANAGER -> List.of(roles, calls, managerCapability, address);
          case RAFT -> List.of(roles, calls);
        };
    return edge.guard(
        ServerInterceptors.intercept(service.handlers(), interceptors), service.limits());
  }

  private static String reason(IOException e) {
    return e.getCause() instanceof BindException cause
        ? "bind: " + String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT)
        : String.valueOf(e.getCause() == null ? e.getMessage() : e.getCause().getMessage());
  }

  void acceptConnections() {
    edge.acceptConnections();
  }

  List<MethodDescriptor<?, ?>> portMethods() {
    return servers.stream()
        .filter(server -> server.getPort() > 0)
        .flatMap(server -> server.getServices().stream())
        .flatMap(service -> service.getMethods().stream())
        .<MethodDescriptor<?, ?>>map(ServerMethodDefinition::getMethodDescriptor)
        .toList();
  }

  int streamsOf(NodeId node) {
    return calls.of(node.value());
  }

  Optional<Integer> port() {
    return servers.stream().map(Server::getPort).filter(port -> port > 0).findFirst();
  }

  /** Completes when all data that has already arrived at the manager's TCP port has been read. */
  CompletionStage<Void> caughtUp() {
    return loops.map(PortLoops::caughtUp).orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  /** Gives open calls a few seconds to finish, then cancels them. */
  @Override
  public void close() {
    servers.forEach(Server::shutdown);
    for (Server server : servers) {
      try {
        if (!server.awaitTermination(SHUTDOWN_SECONDS_MAX, TimeUnit.SECONDS)) {
          server.shutdownNow();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        server.shutdownNow();
      }
    }
    loops.ifPresent(PortLoops::close);
  }
}
