package dev.swarm.core.operation.proxy;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DomainRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Shares a supplied wildcard certificate among its domains. The wildcard has a record like a
 * domain's, and each domain that uses it has the wildcard's name as its origin.
 */
final class WildcardCertificates {
  private WildcardCertificates() {}

  static boolean isUsedBy(DomainRecord domain) {
    return ProxyCatalog.isSupplied(domain) && DomainWildcards.isWildcard(domain.getOrigin());
  }

  /**
   * Returns the domain with its wildcard's certificate, unless it has a supplied one of its own.
   */
  static Optional<DomainRecord> applyTo(Snapshot state, DomainRecord domain) {
    DomainRecord wildcard = ProxyCatalog.domain(state, DomainWildcards.covering(domain.getName()));
    if (!ProxyCatalog.isSupplied(wildcard)
        || (ProxyCatalog.isSupplied(domain) && !isUsedBy(domain))) {
      return Optional.empty();
    }
    return Optional.of(
        domain.toBuilder()
            .setOrigin(wildcard.getName())
            .setCertificateSecret(wildcard.getCertificateSecret())
            .setKeySecret(wildcard.getKeySecret())
            .setSecretId(wildcard.getSecretId())
            .setFingerprint(wildcard.getFingerprint())
            .setNotBefore(wildcard.getNotBefore())
            .setNotAfter(wildcard.getNotAfter())
            .setError(wildcard.getError())
            .setVerified(
                domain.getVerified() && domain.getSecretId().equals(wildcard.getSecretId()))
            .clearOrdering()
            .clearFailures()
            .clearAwaitsProbe()
            .build());
  }

  static List<Change> supply(
      Snapshot state, DomainRecord.Builder wildcard, Decision.Context context)
      throws RejectedException {
    List<Change> changes = new ArrayList<>();
    changes.add(SuppliedCertificates.copy(state, wildcard, context));
    changes.add(ProxyCatalog.put(wildcard));
    Snapshot after = ProxyCatalog.after(state, changes);
    Backend.domains(state).stream()
        .filter(name -> DomainWildcards.covering(name).equals(wildcard.getName()))
        .flatMap(name -> applyTo(after, ProxyCatalog.domain(after, name)).stream())
        .forEach(domain -> changes.add(ProxyCatalog.put(domain.toBuilder())));
    return changes;
  }

  /** Each domain keeps the certificate until its order succeeds. */
  static List<Change> remove(Snapshot state, String name) throws RejectedException {
    if (!ProxyCatalog.isSupplied(ProxyCatalog.domain(state, name))) {
      throw new RejectedException(
          Refuse.missing(
              "no certificate was supplied for %s, and the proxy cannot order a wildcard certificate"
                  .formatted(name)));
    }
    if (Backend.domains(state).contains(name)) {
      throw new RejectedException(
          Refuse.precondition(
              "the route %s needs its certificate, and the proxy cannot order a wildcard certificate: rotate its secrets, or remove the route first"
                  .formatted(name)));
    }
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.Remove(StoredKinds.PROXY, name));
    ProxyCatalog.domains(state)
        .filter(domain -> domain.getOrigin().equals(name))
        .map(domain -> domain.toBuilder().clearCertificateSecret().clearKeySecret().clearError())
        .forEach(domain -> changes.add(ProxyCatalog.put(domain.setOrdering(true))));
    return changes;
  }
}
