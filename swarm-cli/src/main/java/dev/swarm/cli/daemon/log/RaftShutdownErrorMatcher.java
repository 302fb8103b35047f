package dev.swarm.cli.daemon.log;

import java.nio.channels.ClosedByInterruptException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** Recognizes errors that the Raft library logs only because it is being stopped. */
final class RaftShutdownErrorMatcher {
  private static final String RAFT = "org.apache.ratis.server.";

  private RaftShutdownErrorMatcher() {}

  static boolean includes(String logger, @Nullable Throwable thrown) {
    if (!logger.startsWith(RAFT) || thrown == null) {
      return false;
    }
    String name = logger.substring(logger.lastIndexOf('.') + 1);
    return switch (name) {
      // A write was in progress when the storage was closed, or deleted on leaving the swarm.
      case "RaftStorage", "RaftStorageImpl", "RaftStorageDirectory" ->
          thrown instanceof ClosedByInterruptException || thrown instanceof NoSuchFileException;
      // The updater releases its semaphore twice if it is stopped while waiting.
      case "StateMachineUpdater" ->
          String.valueOf(thrown.getMessage()).contains("available = -1 < 0");
      default -> false;
    };
  }
}
