package dev.swarm.core.pki;

import dev.swarm.core.PublicApi;

/**
 * Signals an unusable certificate, key, CSR or token. The message is user-facing and never contains
 * secrets.
 */
@PublicApi
public final class CredentialException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String message;
  private final boolean otherRoot;

  public CredentialException(String message) {
    this(message, false);
  }

  private CredentialException(String message, boolean otherRoot) {
    super(message);
    this.message = message;
    this.otherRoot = otherRoot;
  }

  public CredentialException(String message, Throwable cause) {
    super(message, cause);
    this.message = message;
    this.otherRoot = false;
  }

  static CredentialException otherRoot() {
    return new CredentialException(CertificateChain.OTHER_ROOT, true);
  }

  /** Whether the certificate chain does not lead to the trusted root CA. */
  boolean isOtherRoot() {
    return otherRoot;
  }

  @Override
  public String getMessage() {
    return message;
  }
}
