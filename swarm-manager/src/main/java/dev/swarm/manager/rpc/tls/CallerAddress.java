package dev.swarm.manager.rpc.tls;

import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;

/**
 * A gRPC interceptor that records the caller's IP address, or an empty string if unknown. For a
 * forwarded call this is the address that the forwarding manager saw. A loopback address is
 * replaced by this manager's advertised host. It must run after {@link CallerInterceptor}, which
 * lets only managers forward calls.
 */
public final class CallerAddress implements ServerInterceptor {
  static final Metadata.Key<String> HEADER =
      Metadata.Key.of("swarm-forwarded-address", Metadata.ASCII_STRING_MARSHALLER);

  static final Context.Key<String> KEY = Context.keyWithDefault("swarm-caller-address", "");
  private static final int TEXT_MAX = 64;

  private final String own;

  /** Creates an interceptor for a manager that advertises the host {@code own}. */
  public CallerAddress(String own) {
    this.own = own;
  }

  /** Gives the calls of an in-process channel this manager's advertised host as their address. */
  public static ClientInterceptor ofThisMachine() {
    Metadata headers = new Metadata();
    headers.put(HEADER, "");
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  public static String current() {
    return KEY.get();
  }

  /**
   * Returns a child of {@code context} whose in-process calls are made for a client at an address.
   */
  public static Context at(Context context, String address) {
    return context.withValue(KEY, address);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String address =
        ForwardedCaller.isForwarded(headers)
            ? Optional.ofNullable(headers.get(HEADER)).orElse("")
            : ofConnection(call, headers);
    String bounded = address.length() > TEXT_MAX ? "" : address;
    return Contexts.interceptCall(Context.current().withValue(KEY, bounded), call, headers, next);
  }

  private String ofConnection(ServerCall<?, ?> call, Metadata headers) {
    SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    if (!(remote instanceof InetSocketAddress inet) || inet.getAddress() == null) {
      // An in-process call for an API client has the header, which is empty for a Unix socket.
      String client = headers.get(HEADER);
      return client == null ? "" : client.isEmpty() ? own : client;
    }
    return inet.getAddress().isLoopbackAddress() && !own.isEmpty()
        ? own
        : inet.getAddress().getHostAddress();
  }
}
