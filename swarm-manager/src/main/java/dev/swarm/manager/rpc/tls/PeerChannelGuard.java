package dev.swarm.manager.rpc.tls;

import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PeerIdentity;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Keeps both identities of a channel between two managers correct. A call fails before it is sent
 * if another manager has taken over the address. A refused call replaces a connection that presents
 * an earlier certificate of this manager, which a demotion may have revoked.
 */
final class PeerChannelGuard extends CallCredentials implements ClientInterceptor {
  private final IdentityHolder identity;
  private final String peerId;
  private volatile Runnable reconnect = () -> {};
  private volatile @Nullable SSLSession verified;
  private volatile NodeIdentity connectedAs;

  private PeerChannelGuard(IdentityHolder identity, String peerId) {
    this.identity = identity;
    this.peerId = peerId;
    connectedAs = identity.current();
  }

  static ManagedChannel build(NettyChannelBuilder builder, IdentityHolder identity, String peerId) {
    PeerChannelGuard guard = new PeerChannelGuard(identity, peerId);
    ManagedChannel channel = builder.intercept(guard).build();
    guard.reconnect = channel::enterIdle; // open calls continue on the old connection
    return channel;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(
        next.newCall(method, options.withCallCredentials(this))) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                reconnectIfRefused(status);
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }

  private void reconnectIfRefused(Status status) {
    boolean refused =
        status.getCode() == Status.Code.PERMISSION_DENIED
            || Authority.NONE_ANY_MORE.equals(status.getDescription());
    NodeIdentity current = identity.current();
    if (refused && current != connectedAs) {
      connectedAs = current;
      reconnect.run();
    }
  }

  @Override
  public void applyRequestMetadata(
      RequestInfo request, Executor executor, MetadataApplier applier) {
    try {
      verify(
          Objects.requireNonNull(request.getTransportAttrs().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)));
      applier.apply(new Metadata());
    } catch (CredentialException | SSLPeerUnverifiedException e) {
      applier.fail(Status.UNAVAILABLE.withDescription(e.getMessage()));
    }
  }

  private void verify(SSLSession session) throws CredentialException, SSLPeerUnverifiedException {
    if (session == verified) {
      return;
    }
    String found = PeerIdentity.of((X509Certificate) session.getPeerCertificates()[0]).nodeId();
    if (!found.equals(peerId)) {
      throw new SSLPeerUnverifiedException("this address now belongs to manager " + found);
    }
    verified = session;
  }
}
