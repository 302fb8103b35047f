package dev.swarm.host.tls;

import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.TlsContexts;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;

/**
 * A TLS context for bulk transfers to managers. It uses BoringSSL if netty-tcnative loads, and the
 * JDK otherwise, with the same checks of the manager's certificate. Each connection gets a fresh
 * context, so it presents the latest certificate and resumes no session. BoringSSL requires ALPN,
 * so it is not for Docker Engine managers.
 */
@SuppressWarnings("deprecation") // gRPC still reads the negotiator
public final class NativeClientSslContext extends SslContext {
  private final IdentityHolder identity;
  private final SslContext jdk;

  public NativeClientSslContext(IdentityHolder identity) {
    this.identity = identity;
    this.jdk = TolerantSslContext.client(identity);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    // A handler's engine decrypts many records in one call.
    return OpenSsl.isAvailable()
        ? context().newHandler(allocator).engine()
        : jdk.newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
    return OpenSsl.isAvailable()
        ? context().newHandler(allocator, peerHost, peerPort).engine()
        : jdk.newEngine(allocator, peerHost, peerPort);
  }

  private SslContext context() {

    NodeIdentity self = identity.current();
    try {
      return SslContextBuilder.forClient()
          .keyManager(self.key(), self.chain())
          .sslProvider(SslProvider.OPENSSL)
          // The store stays in memory, and the default type would spend 0.1 s on its password.
          .keyStoreType("JKS")
          .protocols("TLSv1.3", "TLSv1.2")
          .ciphers(jdk.cipherSuites(), SupportedCipherSuiteFilter.INSTANCE)
          .applicationProtocolConfig(
              new ApplicationProtocolConfig(
                  ApplicationProtocolConfig.Protocol.ALPN,
                  ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                  ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                  ApplicationProtocolNames.HTTP_2))
          .trustManager(TlsContexts.clientVerifier(self.root(), identity))
          .build();
    } catch (SSLException e) {
      throw new IllegalStateException("cannot use this node's certificate for TLS", e);
    }
  }

  @Override
  public boolean isClient() {
    return true;
  }

  @Override
  public List<String> cipherSuites() {
    return jdk.cipherSuites();
  }

  @Override
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return jdk.applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return jdk.sessionContext();
  }
}
