package dev.swarm.core.operation.proxy;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.DomainRecord;
import dev.swarm.v1.ProxyPlan;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Follows the CA's advice on when to renew a certificate: ACME Renewal Information, RFC 9773. */
final class RenewalAdvice {
  private RenewalAdvice() {}

  static List<DomainRecord> wanted(Snapshot state) {
    ProxyPlan plan = ProxyCatalog.plan(state);
    if (!plan.getEnabled() || state.holdsStill() || Drill.isOn(state)) {
      return List.of();
    }
    return Backend.domains(state).stream()
        .map(name -> ProxyCatalog.domain(state, name))
        .filter(domain -> isOrdered(state, domain))
        .toList();
  }

  private static boolean isOrdered(Snapshot state, DomainRecord domain) {
    return !ProxyCatalog.isSupplied(domain)
        && domain.getOrigin().equals(ProxyCatalog.plan(state).getSettings().getAcmeDirectory())
        && ProxyCatalog.certificate(state, domain).isPresent();
  }

  static Optional<X509Certificate> certificate(Snapshot state, String name) {
    DomainRecord domain = ProxyCatalog.domain(state, name);
    return ProxyCatalog.certificate(state, domain)
        .filter(secret -> isOrdered(state, domain))
        .flatMap(secret -> SiteCertificate.leafOf(secret.data().toByteArray()));
  }

  static Decision<Snapshot> received(
      String domain, String fingerprint, Instant start, Instant end) {
    return CertificateOrders.step(
        domain,
        (draft, context, stored) -> {
          if (!stored.getFingerprint().equals(fingerprint)) {
            return List.of();
          }
          Instant renewal =
              Collections.min(List.of(within(start, end, fingerprint), latest(stored.build())));
          stored.setRenewAt(Durations.toWire(renewal));
          // A certificate that is about to be revoked ends the rest after an order, within limits.
          if (stored.getFailures() == 0
              && CertificateOrders.hasRoom(stored.build(), context.now())
              && renewal.isBefore(Durations.toJava(stored.getNotAgainBefore()))) {
            stored.setNotAgainBefore(Durations.toWire(renewal));
          }
          return List.of();
        });
  }

  /** Spreads certificates over the window, and gives each the same time on every leader. */
  private static Instant within(Instant start, Instant end, String fingerprint) {
    long seconds = Math.max(1, Duration.between(start, end).toSeconds());
    return Collections.max(
        List.of(Instant.EPOCH, start.plusSeconds(Math.floorMod(fingerprint.hashCode(), seconds))));
  }

  /** Leaves time to notice a failing renewal, whatever the CA says. */
  private static Instant latest(DomainRecord domain) {
    Instant end = Durations.toJava(domain.getNotAfter());
    return end.minus(Duration.between(Durations.toJava(domain.getNotBefore()), end).dividedBy(6));
  }
}
