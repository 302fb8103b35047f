package dev.swarm.manager.operation.proxy;

import dev.swarm.core.operation.proxy.DomainCheck;
import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.ProxyPlan;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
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

  /** The CA did not get the answer to its challenge. */
  final class ChallengeFailedException extends IOException {
    private static final long serialVersionUID = 1;

    public ChallengeFailedException(String message) {
      super(message);
    }
  }

  /**
   * When a CA wants a certificate renewed.
   *
   * @param askAgain the time that the CA suggests for the next request
   */
  record RenewalWindow(Instant start, Instant end, Optional<Instant> askAgain) {}

  /** Creates a key. The CA learns of it with the first order. */
  AcmeAccount newAccount() throws IOException;

  /** {@code replaced} is the certificate that the order renews, if any. */
  CompletionStage<SiteCertificate> order(
      ProxyPlan plan, String domain, Optional<X509Certificate> replaced);

  /** Returns empty if the CA does not say when to renew certificates. */
  CompletionStage<Optional<RenewalWindow>> renewalWindow(
      ProxyPlan plan, X509Certificate certificate);

  /** Returns whether the domain's challenge URL leads to this swarm's proxy. Does not fail. */
  CompletionStage<Boolean> probe(ProxyPlan plan, String domain);

  /** Fails unless the proxy shows the domain's certificate, and each backend responds to it. */
  CompletionStage<?> check(DomainCheck check);
}
