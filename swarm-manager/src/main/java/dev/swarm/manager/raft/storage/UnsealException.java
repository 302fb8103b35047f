package dev.swarm.manager.raft.storage;

import java.io.IOException;

/** Thrown if data cannot be decrypted, because it was modified or its key is not available. */
public final class UnsealException extends IOException {
  private static final long serialVersionUID = 1L;

  public UnsealException(String what, String why) {
    super("cannot open " + what + ": " + why);
  }
}
