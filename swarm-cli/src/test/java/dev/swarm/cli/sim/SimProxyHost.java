package dev.swarm.cli.sim;

import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.EventLoop;
import dev.swarm.manager.proxy.ProxyHost;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.ProxyPlan;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A CA that refuses the names under {@code bad.test}. */
record SimProxyHost(EventLoop events, Clock clock) implements ProxyHost {
  @Override
  public AcmeAccount newAccount() {
    return AcmeAccount.newBuilder().setThumbprint("thumbprint").build();
  }

  @Override
  public CompletionStage<SiteCertificate> order(ProxyPlan plan, String domain) {
    CompletableFuture<SiteCertificate> result = new CompletableFuture<>();
    Instant now = clock.now();
    events.schedule(
        Duration.ofSeconds(3),
        () -> {
          if (domain.endsWith(".bad.test")) {
            result.completeExceptionally(new IOException("the name leads elsewhere"));
          } else {
            result.complete(
                new SiteCertificate(
                    new byte[] {1}, now.toString(), now, now.plus(Duration.ofDays(90))));
          }
        });
    return result;
  }

  @Override
  public CompletionStage<?> handshake(String domain, String fingerprint, boolean orOwnAddress) {
    return CompletableFuture.completedStage(fingerprint);
  }
}
