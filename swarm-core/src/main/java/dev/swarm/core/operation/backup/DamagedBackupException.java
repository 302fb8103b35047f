package dev.swarm.core.operation.backup;

import java.io.IOException;

/** Signals that a backup is corrupt or truncated. */
public final class DamagedBackupException extends IOException {
  private static final long serialVersionUID = 1;

  public DamagedBackupException() {
    super("this backup is damaged or truncated: its checksum does not match. Use another backup");
  }
}
