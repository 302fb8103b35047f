package dev.swarm.manager.rpc.edge;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.Bounds;
import io.grpc.MethodDescriptor;
import io.netty.util.AsciiString;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import javax.net.ssl.SSLSession;

/**
 * The unary methods that agents call most often, which the leader answers directly from the HTTP/2
 * frames ({@link DirectCallListener}). The gRPC server must serve the same methods, because it
 * handles every call that is unusual or invalid.
 *
 * @param methods their handlers must not block, and must tolerate being called twice
 */
public record DirectCalls(List<Method<?>> methods, Authorizer authorizer) {
  /** Decides whether a call may be answered directly. */
  public interface Authorizer {
    /** Returns the calling node if this manager is the leader and the node may call the method. */
    Optional<NodeId> authorize(SSLSession connection, String method);
  }

  /** A method with the parser of its requests and its handler. */
  public record Method<Q extends Message>(
      MethodDescriptor<Q, ?> descriptor,
      Parser<Q> parser,
      BiFunction<NodeId, Q, CompletionStage<? extends Message>> handler) {

    /** Calls the handler, unless the request is malformed or exceeds a limit. */
    Optional<CompletionStage<? extends Message>> call(NodeId caller, ByteBuffer bytes) {
      try {
        Q request = parser.parseFrom(bytes);
        return Bounds.OF_NODES.problem(request).isEmpty()
            ? Optional.of(handler.apply(caller, request))
            : Optional.empty();
      } catch (InvalidProtocolBufferException | RuntimeException e) {
        // The gRPC server meets the same error, and reports it.
        return Optional.empty();
      }
    }
  }

  /** Returns the method that an HTTP/2 request path names. */
  Optional<Method<?>> at(CharSequence path) {
    for (Method<?> method : methods) {
      String name = method.descriptor().getFullMethodName();
      if (path.length() == name.length() + 1
          && path.charAt(0) == '/'
          && AsciiString.regionMatchesAscii(path, false, 1, name, 0, name.length())) {
        return Optional.of(method);
      }
    }
    return Optional.empty();
  }
}
