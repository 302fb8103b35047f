package dev.swarm.core.pki;

import dev.swarm.core.Sha256;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The name and key in a user's certificate. The cluster state decides whether they are valid.
 *
 * @param keyDigest see {@link #digest}
 */
public record UserCertificate(String name, String keyDigest) {
  /** The OU of a user's certificate. It is no node role, so the subject is never a node's. */
  static final String UNIT = "swarm-user";

  private static final Pattern SUBJECT = Pattern.compile("CN=([\\w.-]{1,64}),OU=" + UNIT);

  /** Reads a certificate's subject, without verifying it; empty if it is not a user's. */
  public static Optional<UserCertificate> of(X509Certificate leaf) {
    Matcher subject = SUBJECT.matcher(leaf.getSubjectX500Principal().getName());
    return subject.matches()
        ? Optional.of(new UserCertificate(subject.group(1), digest(leaf.getPublicKey())))
        : Optional.empty();
  }

  /** Reads the certificate of a connection's peer; empty if the peer is not a user. */
  public static Optional<UserCertificate> of(SSLSession connection) {
    try {
      return of((X509Certificate) connection.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }

  /** Returns the SHA-256 of a key in hexadecimal. */
  public static String digest(PublicKey key) {
    return HexFormat.of().formatHex(Sha256.of(key.getEncoded()));
  }
}
