package dev.swarm.core.operation.proxy;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Secret;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Lookups;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DomainRecord;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Takes the certificates that an administrator supplies from their secrets. */
public final class SuppliedCertificates {
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

  private SuppliedCertificates() {}

  /** Whether a domain or wildcard lacks the latest certificate that was supplied for it. */
  static boolean isOutdated(Snapshot state, DomainRecord domain) {
    Optional<DomainRecord> shared = WildcardCertificates.applyTo(state, domain);
    if (shared.isPresent()) {
      return !shared.get().equals(domain);
    }
    return ProxyCatalog.isSupplied(domain)
        && (!origin(state, domain).equals(domain.getOrigin())
            || (ProxyCatalog.certificate(state, domain).isEmpty() && domain.getError().isEmpty()));
  }

  private static String origin(Snapshot state, DomainRecord domain) {
    return Stream.of(domain.getCertificateSecret(), domain.getKeySecret())
        .map(name -> supplied(state, name).map(Secret::id).orElse("-"))
        .collect(Collectors.joining(" "));
  }

  /** A rotation adds a version. */
  private static Optional<Secret> supplied(Snapshot state, String name) {
    return Lookups.versions(state.secrets(), name)
        .filter(secret -> secret.originalName().equalsIgnoreCase(name))
        .max(Comparator.comparingInt(Secret::versionNumber));
  }

  /** Copies the supplied secrets, so that a wrong version never reaches the proxy. */
  static Change copy(Snapshot state, DomainRecord.Builder domain, Decision.Context context)
      throws RejectedException {
    domain.setOrigin(origin(state, domain.build()));
    try {
      SiteCertificate certificate =
          SiteCertificate.of(
              domain.getName(),
              data(state, domain.getCertificateSecret()),
              data(state, domain.getKeySecret()),
              context.now());
      if (certificate.notBefore().isAfter(context.now().plus(CLOCK_SKEW))) {
        throw new CredentialException(
            "the certificate is not valid before " + certificate.notBefore());
      }
      return CertificateOrders.install(domain, certificate, context);
    } catch (CredentialException e) {
      throw new RejectedException(
          Refuse.invalid(
              "cannot use the secrets %s and %s: %s"
                  .formatted(
                      domain.getCertificateSecret(), domain.getKeySecret(), e.getMessage())));
    }
  }

  private static byte[] data(Snapshot state, String name) throws RejectedException {
    Secret secret =
        supplied(state, name)
            .orElseThrow(() -> new RejectedException(Refuse.notFound("secret", name)));
    if (secret.hasDriver()) {
      throw new RejectedException(
          Refuse.invalid(
              "the proxy cannot read secret %s, which has a driver: use a secret with data"
                  .formatted(name)));
    }
    return secret.data().toByteArray();
  }

  /** Follows a rotation of the supplied secrets, or gives a domain its wildcard's certificate. */
  public static Decision<Snapshot> imported(String name) {
    return CertificateOrders.step(
        name,
        (draft, context, domain) -> {
          Optional<DomainRecord> shared = WildcardCertificates.applyTo(draft, domain.build());
          shared.ifPresent(record -> domain.clear().mergeFrom(record));
          try {
            return isOutdated(draft, domain.build())
                ? List.of(copy(draft, domain, context))
                : List.of();
          } catch (RejectedException e) {
            domain.setError(CertificateOrders.shortened(e.rejection().message()));
            return List.of();
          }
        });
  }
}
