package dev.swarm.core.model;

import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeRole;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The history of the certificates issued to a node. Managers use it to recognize a manager
 * certificate that predates the node's demotion.
 *
 * @param until the latest expiry of any certificate, including replaced ones; the epoch if none is
 *     known
 * @param asManager the certificates with the manager role, oldest first
 */
public record IssuedCertificates(Instant until, List<ManagerCertificate> asManager) {
  public static final IssuedCertificates NONE = new IssuedCertificates(Instant.EPOCH, List.of());

  private static final int HEXADECIMAL = 16;

  /** The most manager certificates recorded per node; two or three are normal. */
  private static final int MANAGER_CERTIFICATES_MAX = 64;

  /** How long an expired certificate stays recorded, to allow for clock skew. */
  private static final Duration GRACE = Duration.ofDays(7);

  /**
   * A certificate with the manager role.
   *
   * @param serial in hexadecimal
   * @param demoted whether the node was a worker at any time after the certificate was issued
   */
  public record ManagerCertificate(String serial, Instant until, boolean demoted) {}

  public IssuedCertificates {
    asManager = List.copyOf(asManager);
  }

  /**
   * Returns a copy that records the certificate {@code issued}, unless it cannot be parsed. Adding
   * a manager certificate drops those that expired over 7 days ago.
   */
  public IssuedCertificates with(Certificate issued, Instant now) {
    return read(issued).map(certificate -> with(certificate, issued.getRole(), now)).orElse(this);
  }

  private IssuedCertificates with(X509Certificate certificate, NodeRole role, Instant now) {
    Instant end = certificate.getNotAfter().toInstant();
    Instant last = end.isAfter(until) ? end : until;
    if (role != NodeRole.MANAGER) {
      return new IssuedCertificates(last, asManager);
    }
    String serial = certificate.getSerialNumber().toString(HEXADECIMAL);
    if (asManager.stream().anyMatch(one -> one.serial().equals(serial))) {
      return new IssuedCertificates(last, asManager);
    }
    List<ManagerCertificate> kept = new ArrayList<>();
    for (ManagerCertificate one : asManager) {
      if (!one.until().plus(GRACE).isBefore(now)) {
        kept.add(one);
      }
    }
    kept.add(new ManagerCertificate(serial, end, false));
    int surplus = Math.max(0, kept.size() - MANAGER_CERTIFICATES_MAX);
    return new IssuedCertificates(last, kept.subList(surplus, kept.size()));
  }

  /**
   * Returns a copy in which every recorded manager certificate is flagged as predating the node's
   * demotion to worker.
   */
  public IssuedCertificates asOfAWorker() {
    if (asManager.stream().allMatch(ManagerCertificate::demoted)) {
      return this;
    }
    return new IssuedCertificates(
        until,
        asManager.stream()
            .map(one -> new ManagerCertificate(one.serial(), one.until(), true))
            .toList());
  }

  /** Whether the certificate with this serial is known to predate a demotion of the node. */
  public boolean isFromBeforeADemotion(String serial) {
    return asManager.stream().anyMatch(one -> one.demoted() && one.serial().equals(serial));
  }

  private static Optional<X509Certificate> read(Certificate issued) {
    byte[] pem = issued.getCertificate().toByteArray();
    if (pem.length == 0) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(pem)));
    } catch (CertificateException unreadable) {
      return Optional.empty();
    }
  }
}
