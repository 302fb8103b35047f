package dev.swarm.manager.proxy;

import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.ProxyPlan;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.CompletionStage;

/** The network calls that the proxy needs from its leader. No method blocks. */
public interface ProxyHost {
  /** The CA refused an order until a given time. */
  final class RateLimitedException extends IOException {
    private static final long serialVersionUID = 1;

    final Instant until;

    public RateLimitedException(String message, Instant until) {
      super(message);
      this.until = until;
    }
  }

  /** Creates a key. The CA learns of it with the first order. */
  AcmeAccount newAccount() throws IOException;

  CompletionStage<SiteCertificate> order(ProxyPlan plan, String domain);

  /**
   * Fails unless port 443 of the domain shows the certificate with this fingerprint.
   *
   * @param orOwnAddress whether this node's port suffices if the name is unreachable, as behind NAT
   */
  CompletionStage<?> handshake(String domain, String fingerprint, boolean orOwnAddress);
}
