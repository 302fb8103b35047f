package dev.swarm.cli.daemon.api.http;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Map;

/**
 * The header with which the dashboard, an administrator, gives up its privileges for those of a
 * signed-in user. A certificate is public, so the header counts only if an administrator sends it.
 */
public final class UserCertificateHeader {
  public static final String NAME = "Swarm-User-Certificate";

  private UserCertificateHeader() {}

  public static Map<String, String> of(X509Certificate certificate) {
    try {
      return Map.of(NAME, Base64.getEncoder().encodeToString(certificate.getEncoded()));
    } catch (CertificateException e) {
      throw new IllegalStateException("cannot encode a certificate that was parsed", e);
    }
  }

  /** Parses a certificate in Base64, or fails with 400. */
  public static X509Certificate decode(String value) {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(Base64.getDecoder().decode(value)));
    } catch (CertificateException | IllegalArgumentException e) {
      throw ApiErrorException.badRequest("the user's certificate is malformed");
    }
  }
}
