package dev.swarm.manager.rpc.tls;

import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.TlsContexts;
import dev.swarm.core.pki.UserServerKeys;
import dev.swarm.core.pki.UserTlsContexts;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.internal.tcnative.SSL;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The TLS context of the manager's port. It uses BoringSSL if netty-tcnative is on the class path
 * and loads, and the JDK otherwise. Both apply the same checks to a client's certificate, and
 * neither resumes sessions, which would skip those checks. The first connection loads the library,
 * so a single-node swarm does not pay for it. BoringSSL cuts the CPU time of a join by a fifth.
 * Thread-safe.
 */
final class NativeServerSslContext extends SslContext {
  private static final ApplicationProtocolConfig ALPN =
      new ApplicationProtocolConfig(
          ApplicationProtocolConfig.Protocol.ALPN,
          ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
          ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
          ApplicationProtocolNames.HTTP_2);

  private final IdentityHolder identity;
  private final Supplier<Optional<UserServerKeys>> users;
  private final BooleanSupplier jdkRequired;
  private final SslContext jdk;
  private volatile @Nullable Built latest;

  /** A native context. The garbage collector frees it after its last connection has closed. */
  private record Built(NodeIdentity identity, Optional<UserServerKeys> users, SslContext context) {}

  /** Loads the native library on first use. */
  private static final class Library {
    static final boolean LOADED = load();

    private static boolean load() {
      Throwable failure = OpenSsl.unavailabilityCause();
      // A program that embeds a manager may omit the library.
      if (failure != null && !(failure instanceof ClassNotFoundException)) {
        LoggerFactory.getLogger(NativeServerSslContext.class)
            .warn(
                "cannot load the native TLS library, so the manager uses the JDK's slower"
                    + " implementation: {}",
                failure.toString());
      }
      return failure == null;
    }
  }

  NativeServerSslContext(
      IdentityHolder identity,
      Supplier<Optional<UserServerKeys>> users,
      BooleanSupplier jdkRequired,
      SslContext jdk) {
    this.users = users;
    this.identity = identity;
    this.jdkRequired = jdkRequired;
    this.jdk = jdk;
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    if (jdkRequired.getAsBoolean() || !Library.LOADED) {
      return jdk.newEngine(allocator);
    }
    // A handler's engine decrypts many records in one call.
    var engine = (ReferenceCountedOpenSslEngine) currentContext().newHandler(allocator).engine();
    // Netty turns TLS 1.3 session tickets on for each engine, whatever the context says.
    SSL.setOptions(engine.sslPointer(), SSL.SSL_OP_NO_TICKET);
    return engine;
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
    return newEngine(allocator);
  }

  private SslContext currentContext() {
    NodeIdentity current = identity.current();
    Optional<UserServerKeys> userKeys = users.get();
    Built built = latest;
    if (built == null || !built.identity().equals(current) || !built.users().equals(userKeys)) {
      built = new Built(current, userKeys, build(current, userKeys));
      latest = built;
    }
    return built.context();
  }

  private SslContext build(NodeIdentity self, Optional<UserServerKeys> userKeys) {
    SslContextBuilder builder =
        userKeys.isPresent()
            ? SslContextBuilder.forServer(UserTlsContexts.sharedKeys(userKeys.get(), self))
                .trustManager(UserTlsContexts.sharedVerifier(userKeys.get(), self, identity))
            : SslContextBuilder.forServer(self.key(), self.chain())
                .trustManager(TlsContexts.clientVerifier(self.root(), identity));
    try {
      SslContext context =
          builder
              .sslProvider(SslProvider.OPENSSL)
              // The store stays in memory, and the default type would spend 0.1 s on its password.
              .keyStoreType("JKS")
              .protocols("TLSv1.3", "TLSv1.2")
              .ciphers(jdk.cipherSuites(), SupportedCipherSuiteFilter.INSTANCE)
              .applicationProtocolConfig(ALPN)
              .clientAuth(ClientAuth.OPTIONAL)
              // The callbacks are shorter than a switch to another thread and back.
              .option(OpenSslContextOption.USE_TASKS, false)
              .build();
      ((OpenSslSessionContext) context.sessionContext()).setSessionCacheEnabled(false);
      return context;
    } catch (SSLException e) {
      throw new IllegalStateException("cannot use this node's certificate for TLS", e);
    }
  }

  @Override
  public boolean isClient() {
    return false;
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
