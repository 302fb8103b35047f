package dev.swarm.manager.rpc.edge;

import com.google.protobuf.Message;
import dev.swarm.core.model.wire.Bounds;
import dev.swarm.manager.rpc.stream.EndableCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps gRPC services to tell client errors from internal ones. A malformed message ends its call
 * with INVALID_ARGUMENT and is logged; an oversized field does the same without a log line. An
 * exception in a handler gives INTERNAL and is logged as a bug. gRPC alone would treat all of these
 * alike and print a stack trace.
 */
public final class ReceivedMessages {
  private static final Logger LOG = LoggerFactory.getLogger(ReceivedMessages.class);

  private final RemoteLog log;
  private final InboundMemoryLimiter budgets;
  private final LineBudget internalErrorLog =
      LineBudget.real((method, more) ->
          LOG.error(
              "suppressed {} more internal errors in gRPC method {} within a minute",
              more,
              method));

  ReceivedMessages(RemoteLog log, InboundMemoryLimiter budgets) {
    this.log = log;
    this.budgets = budgets;
  }

  private record MalformedMessage(String why) {}

  /**
   * Wraps a service to reject malformed and oversized messages.
   *
   * @param bounds the limits on message fields; if empty, only the total size limit applies
   */
  public ServerServiceDefinition guard(ServerServiceDefinition service, Optional<Bounds> bounds) {
    ServiceDescriptor.Builder described =
        ServiceDescriptor.newBuilder(service.getServiceDescriptor().getName())
            .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
    var methods = service.getMethods().stream().map(method -> guard(method, bounds)).toList();
    methods.forEach(method -> described.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder guarded = ServerServiceDefinition.builder(described.build());
    methods.forEach(guarded::addMethod);
    return guarded.build();
  }

  private <Q, R> ServerMethodDefinition<Object, R> guard(
      ServerMethodDefinition<Q, R> method, Optional<Bounds> bounds) {
    MethodDescriptor<Q, R> original = method.getMethodDescriptor();
    MethodDescriptor<Object, R> lenient =
        original.toBuilder(new LenientMarshaller<>(original), original.getResponseMarshaller())
            .build();
    return ServerMethodDefinition.create(
        lenient,
        (call, headers) ->
            start(new TypedCall<>(call, original), headers, method.getServerCallHandler(), bounds));
  }

  private <Q, R> ServerCall.Listener<Object> start(
      TypedCall<Q, R> call,
      Metadata headers,
      ServerCallHandler<Q, R> handler,
      Optional<Bounds> bounds) {
    Optional<InboundMessageTracker> arriving = InboundMessageTracker.current();
    arriving.ifPresent(one -> budgets.count(one, call.getAttributes(), () -> overdrawn(call)));
    try {
      return new ValidatingListener<>(call, handler.startCall(call, headers), bounds, arriving);
    } catch (RuntimeException e) {
      handleInternalError(call, e);
      return new ServerCall.Listener<>() {};
    }
  }

  private void overdrawn(TypedCall<?, ?> call) {
    log.note(address(call), "exceeded the per-node limit on concurrent gRPC messages");
    call.end(
        Status.RESOURCE_EXHAUSTED.withDescription(
            "this node is sending too many gRPC messages to the manager at the same time; finish"
                + " one message before sending the next"));
  }

  private void handleInternalError(TypedCall<?, ?> call, RuntimeException failure) {
    String method = call.getMethodDescriptor().getFullMethodName();
    if (internalErrorLog.admits(method)) {
      LOG.error(
          "internal error while handling a call to {} from {}", method, address(call), failure);
    }
    call.end(
        Status.INTERNAL.withDescription(
            "this manager failed to handle the call: see its daemon log"));
  }

  private static String address(ServerCall<?, ?> call) {
    return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress at
            && at.getAddress() != null
        ? at.getAddress().getHostAddress()
        : "this machine";
  }

  private record LenientMarshaller<Q>(MethodDescriptor<Q, ?> original)
      implements MethodDescriptor.Marshaller<Object> {
    @Override
    public InputStream stream(Object message) {
      throw new UnsupportedOperationException(
          "the server-side gRPC marshaller only parses requests and cannot serialize them");
    }

    @Override
    public Object parse(InputStream bytes) {
      try {
        return original.parseRequest(bytes);
      } catch (StatusRuntimeException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        return new MalformedMessage(String.valueOf(cause.getMessage()));
      }
    }
  }

  /** The service's view of a call, with the method's own request type. */
  private static final class TypedCall<Q, R> extends EndableCall<Q, R> {
    private final MethodDescriptor<Q, R> method;

    @SuppressWarnings("unchecked") // safe because getMethodDescriptor is overridden below
    TypedCall(ServerCall<Object, R> wire, MethodDescriptor<Q, R> method) {
      super((ServerCall<Q, R>) wire);
      this.method = method;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
      return method;
    }
  }

  /** A listener that delivers only well-formed messages within the limits to the service. */
  private final class ValidatingListener<Q, R> extends ServerCall.Listener<Object> {
    private final TypedCall<Q, R> call;
    private final ServerCall.Listener<Q> service;
    private final Optional<Bounds> bounds;
    private final Optional<InboundMessageTracker> arriving;
    private boolean over;

    ValidatingListener(
        TypedCall<Q, R> call,
        ServerCall.Listener<Q> service,
        Optional<Bounds> bounds,
        Optional<InboundMessageTracker> arriving) {
      this.call = call;
      this.service = service;
      this.bounds = bounds;
      this.arriving = arriving;
    }

    @Override
    public void onMessage(Object message) {
      arriving.ifPresent(InboundMessageTracker::release);
      if (message instanceof MalformedMessage(String why)) {
        malformed(why);
      } else {
        attempt(() -> take(message));
      }
    }

    @SuppressWarnings("unchecked") // the marshaller produces only Q or MalformedMessage
    private void take(Object message) {
      Optional<String> problem =
          message instanceof Message known
              ? bounds.flatMap(within -> within.problem(known))
              : Optional.empty();
      if (problem.isPresent()) {
        end(Status.INVALID_ARGUMENT.withDescription(problem.get()));
      } else {
        service.onMessage((Q) message);
      }
    }

    private void malformed(String why) {
      if (over) {
        return;
      }
      String method = call.getMethodDescriptor().getFullMethodName();
      log.note(address(call), "sent a malformed message to " + method + ": " + why);
      end(Status.INVALID_ARGUMENT.withDescription("malformed message: " + why));
    }

    private void end(Status status) {
      call.end(status);
      over = true;
      service.onCancel();
    }

    private void attempt(Runnable handling) {
      if (over) {
        return;
      }
      try {
        handling.run();
      } catch (RuntimeException e) {
        handleInternalError(call, e);
        over = true;
        service.onCancel();
      }
    }

    @Override
    public void onHalfClose() {
      attempt(service::onHalfClose);
    }

    @Override
    public void onReady() {
      attempt(service::onReady);
    }

    @Override
    public void onCancel() {
      attempt(service::onCancel);
    }

    @Override
    public void onComplete() {
      attempt(service::onComplete);
    }
  }
}
