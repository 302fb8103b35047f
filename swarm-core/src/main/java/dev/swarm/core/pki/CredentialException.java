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

  public CredentialException(String sentence) {
    super(sentence);
    this.sentence = sentence;
  }

  public CredentialException(String sentence, Throwable cause) {
    super(sentence, cause);
    this.sentence = sentence;
  }

  @Override
  public String getMessage() {
    return sentence;
  }
}
