package dev.swarm.core.pki;

import dev.swarm.core.PublicApi;

/**
 * Signals an unusable certificate, key, CSR or token. The message is user-facing and never contains
 * secrets.
 */
@PublicApi
public final class CredentialException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String sentence;
  private final boolean otherRoot;

  public CredentialException(String sentence) {
    this(sentence, false);
  }

  private CredentialException(String sentence, boolean otherRoot) {
    super(sentence);
    this.sentence = sentence;
    this.otherRoot = otherRoot;
  }

  public CredentialException(String sentence, Throwable cause) {
    super(sentence, cause);
    this.sentence = sentence;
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
    return sentence;
  }
}
