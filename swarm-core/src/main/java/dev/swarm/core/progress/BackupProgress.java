package dev.swarm.core.progress;

import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.Progress;

/** Decides when a client's wait for a backup operation ends. */
public final class BackupProgress {
  private BackupProgress() {}

  public static Progress of(BackupOperation operation) {
    return Progress.newBuilder()
        .setState(
            switch (operation.getPhase()) {
              case DONE -> operation.getIncomplete() ? Progress.State.FAILED : Progress.State.DONE;
              case FAILED -> Progress.State.FAILED;
              default -> Progress.State.WAITING;
            })
        .setMessage(operation.getMessage())
        .build();
  }
}
