package dev.swarm.manager.rpc.access;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.SocketGrant;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.rpc.audit.AuditLog;
import dev.swarm.manager.rpc.stream.EndableCall;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.manager.rpc.tls.CallingUser;
import dev.swarm.v1.SocketReadsGrpc;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.WatchGrpc;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Lets a node read the swarm as a viewer while it has a task with a read-only socket. The handlers
 * are those of the Control and Watch services.
 */
public final class SocketReadsService implements BindableService, CommitListener {
  private static final int STREAMS_PER_NODE_MAX = 16;

  /** Leaves half of the leader's watches to the managers and users. */
  private static final int STREAMS_MAX = 500;

  private static final Status DENIED =
      Status.PERMISSION_DENIED.withDescription(
          "this node may not read the swarm: it has no task with the label %s=%s that should run"
              .formatted(ReadOnlySocket.LABEL, ReadOnlySocket.VALUE));

  private final Map<String, Supplier<ServerServiceDefinition>> services;
  private final Supplier<Snapshot> state;
  private final Executor executor;
  private final Set<GrantedStream<?, ?>> streams = ConcurrentHashMap.newKeySet();

  /**
   * Creates the service.
   *
   * @param services by full name; must include Control and Watch
   * @param executor ends streams, off the Raft log's thread
   */
  public SocketReadsService(
      Map<String, Supplier<ServerServiceDefinition>> services,
      Supplier<Snapshot> state,
      Executor executor) {
    this.services = Map.copyOf(services);
    this.state = state;
    this.executor = executor;
  }

  @Override
  public ServerServiceDefinition bindService() {
    var reads = ServerServiceDefinition.builder(SocketReadsGrpc.getServiceDescriptor());
    SocketReadsGrpc.getServiceDescriptor().getMethods().forEach(method -> bind(reads, method));
    return reads.build();
  }

  @SuppressWarnings("unchecked") // methods of the same name have the same messages
  private <Q, R> void bind(ServerServiceDefinition.Builder reads, MethodDescriptor<Q, R> method) {
    boolean unary = method.getType() == MethodDescriptor.MethodType.UNARY;
    String original = unary ? ControlGrpc.SERVICE_NAME : WatchGrpc.SERVICE_NAME;
    ServerServiceDefinition service = Objects.requireNonNull(services.get(original)).get();
    var handler =
        (ServerCallHandler<Q, R>)
            service.getMethod(original + "/" + method.getBareMethodName()).getServerCallHandler();
    var roles =
        new RoleInterceptor(
            Map.of(method.getFullMethodName(), new MethodAccess(Role.VIEWER, false)),
            state,
            AuditLog.SHARED);
    reads.addMethod(
        method,
        (call, headers) -> {
          NodeId node = Caller.currentNode();
          if (!SocketGrant.isHeldBy(node, state.get())) {
            return refuse(call, DENIED);
          }
          String name = "a task on node " + state.get().nodeName(node);
          Context viewer = CallingUser.as(new Principal(name, Role.VIEWER, List.of(), List.of()));
          ServerCallHandler<Q, R> asViewer =
              (granted, sent) ->
                  Contexts.interceptCall(
                      viewer, granted, sent, (c, h) -> roles.interceptCall(c, h, handler));
          return unary
              ? asViewer.startCall(call, headers)
              : new GrantedStream<>(call, node).start(headers, asViewer);
        });
  }

  private static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Status why) {
    call.close(why, new Metadata());
    return new ServerCall.Listener<>() {};
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (streams.isEmpty()) {
      return;
    }
    Set<NodeId> changed = new HashSet<>();
    deltas.forEach(delta ->
        delta.tasks().forEach(task -> task.before().map(Task::node).ifPresent(changed::add)));
    if (!changed.isEmpty()) {
      executor.execute(() ->
          streams.stream().filter(one -> changed.contains(one.node)).forEach(GrantedStream::check));
    }
  }

  @Override
  public void restored(Snapshot snapshot) {
    streams.forEach(stream -> executor.execute(stream::check));
  }

  private synchronized boolean admit(GrantedStream<?, ?> stream) {
    return streams.size() < STREAMS_MAX
        && streams.stream().filter(one -> one.node.equals(stream.node)).count()
            < STREAMS_PER_NODE_MAX
        && streams.add(stream);
  }

  /** A stream that ends when its node loses the grant. */
  private final class GrantedStream<Q, R> extends EndableCall<Q, R> {
    private final NodeId node;

    GrantedStream(ServerCall<Q, R> call, NodeId node) {
      super(call);
      this.node = node;
    }

    ServerCall.Listener<Q> start(Metadata headers, ServerCallHandler<Q, R> handler) {
      if (!admit(this)) {
        return refuse(
            this,
            Status.RESOURCE_EXHAUSTED.withDescription(
                "too many event streams are open on read-only sockets: the limit is %d per node and %d per swarm"
                    .formatted(STREAMS_PER_NODE_MAX, STREAMS_MAX)));
      }
      ServerCall.Listener<Q> listener = handler.startCall(this, headers);
      check(); // a commit since the first check did not see this stream
      return new SimpleForwardingServerCallListener<>(listener) {
        @Override
        public void onCancel() {
          streams.remove(GrantedStream.this);
          super.onCancel();
        }

        @Override
        public void onComplete() {
          onCancel(); // the handler may not be the one that closed the call
        }
      };
    }

    void check() {
      if (!SocketGrant.isHeldBy(node, state.get())) {
        end(DENIED);
      }
    }
  }
}
