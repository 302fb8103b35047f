package dev.swarm.manager.raft.storage;

import java.io.IOException;

/** Thrown if data cannot be decrypted, because it was modified or its key is not available. */
public final class UnsealException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception about the file or log entry {@code what}. */
  public UnsealException(String what, String why) {
    super("cannot open " + what + ": " + why);
  }
}
