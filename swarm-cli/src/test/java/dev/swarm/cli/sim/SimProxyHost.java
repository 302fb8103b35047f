package dev.swarm.cli.sim;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.operation.proxy.DomainCheck;
import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.manager.operation.proxy.ProxyHost;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.ProxyPlan;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A CA, and the way to each domain. No backend listens on port 81. A domain's parent selects a
 * fault:
 *
 * <ul>
 *   <li>{@code bad.test} leads elsewhere, and so does {@code late.test} until {@link #DNS_CHANGE}.
 *   <li>{@code nat.test} works for the CA, but not for the leader's probe.
 *   <li>The backends of {@code flaky.test} have one outage.
 * </ul>
 */
record SimProxyHost(EventLoop events, Clock clock) implements ProxyHost {
  // The times since the start of a run.
  static final Duration DNS_CHANGE = Duration.ofMinutes(8);
  static final Duration OUTAGE_START = Duration.ofMinutes(2);
  static final Duration OUTAGE_END = Duration.ofMinutes(4);

  private static final Instant START = new VirtualTime().now();

  @Override
  public AcmeAccount newAccount() {
    return AcmeAccount.newBuilder().setThumbprint("thumbprint").build();
  }

  @Override
  public CompletionStage<SiteCertificate> order(
      ProxyPlan plan, String domain, Optional<X509Certificate> replaced) {
    CompletableFuture<SiteCertificate> result = new CompletableFuture<>();
    Instant now = clock.now();
    events.schedule(
        Duration.ofSeconds(3),
        () -> {
          if (leadsElsewhere(domain)) {
            result.completeExceptionally(new ChallengeFailedException("the name leads elsewhere"));
          } else {
            result.complete(
                new SiteCertificate(
                    new byte[] {1}, now.toString(), now, now.plus(Duration.ofDays(90))));
          }
        });
    return result;
  }

  @Override
  public CompletionStage<Optional<RenewalWindow>> renewalWindow(
      ProxyPlan plan, X509Certificate certificate) {
    return CompletableFuture.completedStage(Optional.empty());
  }

  @Override
  public CompletionStage<Boolean> probe(ProxyPlan plan, String domain) {
    return CompletableFuture.completedStage(
        !leadsElsewhere(domain) && !domain.endsWith(".nat.test"));
  }

  @Override
  public CompletionStage<?> check(DomainCheck check) {
    boolean outage =
        check.domain().endsWith(".flaky.test") && !isBefore(OUTAGE_START) && isBefore(OUTAGE_END);
    for (DomainCheck.Request request : check.requests()) {
      if (outage || request.http().contains(":81\r\n")) {
        return CompletableFuture.failedStage(new IOException(request.error()));
      }
    }
    return CompletableFuture.completedStage(check);
  }

  private boolean leadsElsewhere(String domain) {
    return domain.endsWith(".bad.test") || (domain.endsWith(".late.test") && isBefore(DNS_CHANGE));
  }

  private boolean isBefore(Duration elapsed) {
    return clock.now().isBefore(START.plus(elapsed));
  }
}
