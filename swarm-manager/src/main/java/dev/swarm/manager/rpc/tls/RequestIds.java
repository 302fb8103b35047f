package dev.swarm.manager.rpc.tls;

import dev.swarm.core.control.RetriedRequest;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;
import java.util.UUID;

/**
 * Carries the ID that all attempts of one request share from the client to the leader's handler.
 */
public final class RequestIds implements ServerInterceptor {
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("swarm-request-id", Metadata.ASCII_STRING_MARSHALLER);
  private static final Context.Key<RetriedRequest> KEY =
      Context.keyWithDefault(HEADER.name(), new RetriedRequest(""));

  /** Returns an interceptor that marks all its calls as attempts of one new request. */
  public static ClientInterceptor next() {
    Metadata headers = new Metadata();
    headers.put(HEADER, UUID.randomUUID().toString());
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /** Returns the request of the current call. An asynchronous stage has no current call. */
  public static RetriedRequest current() {
    return KEY.get();
  }

  /** Returns a child of a call's context, in which {@code request} is the current one. */
  public static Context with(Context call, RetriedRequest request) {
    return call.withValue(KEY, request);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String id = headers.get(HEADER);
    return id == null
        ? next.startCall(call, headers)
        : Contexts.interceptCall(
            with(Context.current(), new RetriedRequest(id)), call, headers, next);
  }
}
