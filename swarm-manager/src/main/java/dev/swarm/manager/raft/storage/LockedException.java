package dev.swarm.manager.raft.storage;

import dev.swarm.core.PublicApi;
import java.io.IOException;

/** Thrown if the Raft log's keys are encrypted and the unlock key is missing or wrong. */
@PublicApi
public final class LockedException extends IOException {
  private static final long serialVersionUID = 1L;

  LockedException(String message) {
    super(message);
  }
}
