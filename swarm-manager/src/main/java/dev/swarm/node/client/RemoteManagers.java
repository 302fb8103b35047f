package dev.swarm.node.client;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.wire.MessageLimits;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.UserAuthority;
import dev.swarm.core.pki.UserTlsContexts;
import dev.swarm.host.SystemClock;
import dev.swarm.host.tls.BorrowedThread;
import dev.swarm.host.tls.BorrowedThreadCall;
import dev.swarm.host.tls.TolerantSslContext;
import dev.swarm.host.tls.UserCredential;
import dev.swarm.v1.GetCallerRequest;
import dev.swarm.v1.GetCallerResponse;
import dev.swarm.v1.UsersGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A user's channel to a swarm. It stays with one manager until a call finds that manager
 * unavailable, and then uses the next. It does not repeat calls. Thread-safe.
 */
final class RemoteManagers extends Channel implements Supplier<Channel>, AutoCloseable {
  private static final int CONNECT_TIMEOUT_MILLIS = 3_000;
  private static final int KEEPALIVE_SECONDS = 10;
  private static final int KEEPALIVE_TIMEOUT_SECONDS = 5;
  private static final int REFRESH_SECONDS_MAX = 10;

  private final UserCredential credential;
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("swarm-client", true), NioIoHandler.newFactory());

  // All guarded by this.
  private List<HostPort> addresses;
  private int next;
  private @Nullable Connection current;
  private final Set<HostPort> unconnected = new HashSet<>();
  private Optional<String> rejection = Optional.empty();
  private boolean closed;

  /** {@code rejection} says why the manager's certificate was not accepted, if so. */
  private record Connection(
      HostPort manager, ManagedChannel channel, AtomicReference<@Nullable String> rejection) {}

  RemoteManagers(UserCredential credential) {
    this.credential = credential;
    addresses = credential.grpc();
  }

  /** Verifies the credential, and from then on asks for the managers' addresses periodically. */
  void start(RetryingManagerConnection connection, Duration refreshPeriod) {
    learn(
        connection.callService(
            UsersGrpc::newBlockingStub,
            users -> {
              failIfRejected();
              return users.getCaller(GetCallerRequest.getDefaultInstance());
            }));
    long period = refreshPeriod.toMillis();
    var _ = loops.scheduleWithFixedDelay(this::refresh, period, period, TimeUnit.MILLISECONDS);
  }

  /**
   * Gives up once every address has failed. Later calls keep retrying instead, because a manager
   * that restarts does not accept users until it has read its Raft log.
   */
  private synchronized void failIfRejected() {
    if (rejection.isPresent() && unconnected.containsAll(addresses)) {
      throw Status.UNAUTHENTICATED.withDescription(rejection.get()).asRuntimeException();
    }
  }

  private void refresh() {
    var response =
        UsersGrpc.newFutureStub(this)
            .withDeadlineAfter(REFRESH_SECONDS_MAX, TimeUnit.SECONDS)
            .getCaller(GetCallerRequest.getDefaultInstance());
    response.addListener(
        () -> {
          if (response.state() == Future.State.SUCCESS) {
            learn(response.resultNow());
          }
        },
        Runnable::run);
  }

  /** The file's addresses stay, because the advertised ones may be unreachable from here. */
  private synchronized void learn(GetCallerResponse response) {
    addresses =
        Stream.concat(
                credential.grpc().stream(), response.getGrpcList().stream().map(HostPort::manager))
            .distinct()
            .toList();
    unconnected.clear();
  }

  synchronized List<HostPort> addresses() {
    return addresses;
  }

  @Override
  public Channel get() {
    return this;
  }

  @Override
  public String authority() {
    return UserAuthority.SERVER_NAME;
  }

  @Override
  public synchronized <Q, R> ClientCall<Q, R> newCall(
      MethodDescriptor<Q, R> method, CallOptions options) {
    if (closed) {
      throw new IllegalStateException("the swarm client is closed");
    }
    if (current == null) {
      next %= addresses.size();
      try (var _ = new BorrowedThread()) {
        current = open(addresses.get(next++));
      }
    }
    Connection used = current;
    return new SimpleForwardingClientCall<>(
        BorrowedThreadCall.of(method, options, used.channel())) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                super.onClose(ended(used, status), trailers);
              }
            },
            headers);
      }
    };
  }

  private Status ended(Connection used, Status status) {
    if (status.getCode() != Status.Code.UNAVAILABLE
        && status.getCode() != Status.Code.DEADLINE_EXCEEDED) {
      return status;
    }
    // Only a failure on this side has a cause.
    Throwable cause = status.getCause();
    String rejected = used.rejection().get();
    String message =
        "cannot connect to manager %s: %s"
            .formatted(
                used.manager(), rejected != null || cause == null ? rejected : Reason.of(cause));
    synchronized (this) {
      if (used.equals(current)) {
        current = null;
      }
      if (cause != null) {
        unconnected.add(used.manager());
      }
      if (rejected != null) {
        rejection = Optional.of(message);
      }
    }
    // The connection's other calls continue.
    used.channel().shutdown();
    return cause == null ? status : status.withDescription(message);
  }

  private Connection open(HostPort manager) {
    AtomicReference<@Nullable String> rejected = new AtomicReference<>();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(manager.host(), manager.port())
            .sslContext(
                TolerantSslContext.client(
                    () ->
                        UserTlsContexts.client(
                            credential.key(),
                            credential.certificate(),
                            credential.authority(),
                            new SystemClock(),
                            rejected::set),
                    Optional.of(UserAuthority.SERVER_NAME)))
            .overrideAuthority(UserAuthority.SERVER_NAME)
            .eventLoopGroup(loops)
            .channelType(NioSocketChannel.class)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
            .disableServiceConfigLookUp()
            .disableRetry()
            .maxInboundMessageSize(MessageLimits.ANSWERED_BYTES_MAX)
            .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .build();
    return new Connection(manager, channel, rejected);
  }

  /** Stopping the network thread also ends the calls on earlier connections. */
  @Override
  public void close() {
    Connection last;
    synchronized (this) {
      closed = true;
      last = current;
      current = null;
    }
    try (var _ = new BorrowedThread()) {
      if (last != null) {
        last.channel().shutdownNow();
      }
      var _ =
          loops
              .shutdownGracefully(0, 1, TimeUnit.SECONDS)
              .awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
  }
}
