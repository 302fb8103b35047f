package dev.swarm.manager;

import com.google.protobuf.Message;
import dev.swarm.v1.ApplicationsGrpc;
import docker.swarmkit.v1.CAGrpc;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.DispatcherGrpc;
import docker.swarmkit.v1.HealthGrpc;
import docker.swarmkit.v1.LogBrokerGrpc;
import docker.swarmkit.v1.LogsGrpc;
import docker.swarmkit.v1.NodeCAGrpc;
import docker.swarmkit.v1.ResourceAllocatorGrpc;
import docker.swarmkit.v1.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Test helper that sends arbitrary bytes to any gRPC method of a manager. */
final class RawGrpcClient {
  private static final int ANSWER_SECONDS_MAX = 60;

  /** The error that ends an incomplete log stream, as on Docker Engine managers. */
  private static final String INCOMPLETE = "warning: incomplete log stream";

  private static final List<ServiceDescriptor> SERVICES =
      List.of(
          ControlGrpc.getServiceDescriptor(),
          DispatcherGrpc.getServiceDescriptor(),
          CAGrpc.getServiceDescriptor(),
          NodeCAGrpc.getServiceDescriptor(),
          LogBrokerGrpc.getServiceDescriptor(),
          LogsGrpc.getServiceDescriptor(),
          ResourceAllocatorGrpc.getServiceDescriptor(),
          WatchGrpc.getServiceDescriptor(),
          HealthGrpc.getServiceDescriptor(),
          ApplicationsGrpc.getServiceDescriptor());

  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] bytes) {
          return new ByteArrayInputStream(bytes);
        }

        @Override
        public byte[] parse(InputStream stream) {
          try {
            return stream.readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private RawGrpcClient() {}

  /**
   * The result of a gRPC call.
   *
   * @param message the first response, if any
   */
  record CallResult(Status status, Optional<byte[]> message) {
    boolean isInternalError() {
      return switch (status.getCode()) {
        case UNKNOWN -> !String.valueOf(status.getDescription()).startsWith(INCOMPLETE);
        case INTERNAL, DATA_LOSS -> true;
        default -> false;
      };
    }
  }

  static Stream<MethodDescriptor<?, ?>> methods() {
    return SERVICES.stream().flatMap(service -> service.getMethods().stream());
  }

  static Message prototype(MethodDescriptor<?, ?> method) {
    if (method.getRequestMarshaller() instanceof PrototypeMarshaller<?> marshaller
        && marshaller.getMessagePrototype() instanceof Message message) {
      return message;
    }
    throw new IllegalStateException("no message: " + method);
  }

  /**
   * Sends the messages and waits for the call to end. A server stream is cancelled after {@code
   * meanwhile} has run.
   */
  static CallResult call(
      Channel channel, MethodDescriptor<?, ?> method, List<byte[]> messages, Runnable meanwhile) {
    MethodDescriptor<byte[], byte[]> raw = method.toBuilder(BYTES, BYTES).build();
    ClientCall<byte[], byte[]> call =
        channel.newCall(
            raw, CallOptions.DEFAULT.withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS));
    CompletableFuture<CallResult> answer = new CompletableFuture<>();
    call.start(new ResultListener(answer), new Metadata());
    call.request(1);
    messages.forEach(call::sendMessage);
    call.halfClose();
    if (method.getType() == MethodType.SERVER_STREAMING) {
      meanwhile.run();
      call.cancel("enough", null);
    }
    return answer.join();
  }

  static void startAndCancel(
      Channel channel, MethodDescriptor<?, ?> method, List<byte[]> messages) {
    ClientCall<byte[], byte[]> call =
        channel.newCall(method.toBuilder(BYTES, BYTES).build(), CallOptions.DEFAULT);
    CompletableFuture<CallResult> answer = new CompletableFuture<>();
    call.start(new ResultListener(answer), new Metadata());
    messages.forEach(call::sendMessage);
    call.cancel("gone", null);
    var _ = answer.join();
  }

  private static final class ResultListener extends ClientCall.Listener<byte[]> {
    private final CompletableFuture<CallResult> answer;
    private volatile Optional<byte[]> first = Optional.empty();

    ResultListener(CompletableFuture<CallResult> answer) {
      this.answer = answer;
    }

    @Override
    public void onMessage(byte[] message) {
      first = Optional.of(message);
    }

    @Override
    public void onClose(Status status, @Nullable Metadata trailers) {
      answer.complete(new CallResult(status, first));
    }
  }
}
