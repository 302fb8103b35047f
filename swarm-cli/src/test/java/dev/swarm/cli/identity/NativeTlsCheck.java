package dev.swarm.cli.identity;

import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.manager.rpc.tls.ManagerPort;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;

/** Connects to the TLS engine of the manager's port, and fails if BoringSSL does not load. */
final class NativeTlsCheck {
  private NativeTlsCheck() {}

  static void connect(IdentityHolder identity) throws Exception {
    OpenSsl.ensureAvailability();
    SslContext port = ManagerPort.nativeSslContext(identity, () -> false);
    CryptoOperations.Node.connect(identity, () -> port.newEngine(ByteBufAllocator.DEFAULT));
  }
}
