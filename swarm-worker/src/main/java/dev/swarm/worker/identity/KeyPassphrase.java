package dev.swarm.worker.identity;

import dev.swarm.core.pki.UnlockKeyText;

/** The cluster's secret unlock key (autolock), which encrypts a manager's private key on disk. */
public final class KeyPassphrase {
  private final byte[] key;

  public KeyPassphrase(byte[] key) {
    this.key = key.clone();
  }

  public byte[] bytes() {
    return key.clone();
  }

  /** The key in the form {@code SWMKEY-1-…}. */
  public String text() {
    return UnlockKeyText.of(key);
  }
}
