package dev.swarm.worker.engine.support;

import dev.swarm.v1.UnsavedData;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * What backups need from an engine besides its volumes. Methods block, and end with an exception if
 * their thread is interrupted.
 */
public interface BackupTools {
  /** A host directory in a container. */
  record Bind(Path source, String target, boolean writable) {}

  /** A shell script to run as root, on the host's network. */
  record Script(
      String image,
      String text,
      List<String> arguments,
      Map<String, String> secrets,
      List<Bind> binds) {
    @Override
    public String toString() {
      return "script with " + arguments;
    }
  }

  /** A passing event has spoiled a copy, so an immediate second attempt may succeed. */
  final class DisturbedException extends IOException {
    private static final long serialVersionUID = 1L;

    public DisturbedException(String message) {
      super(message);
    }
  }

  /** Containers that stay paused until this is closed, or until its limit. */
  interface Pause extends AutoCloseable {
    /**
     * Throws if a container may have written a volume since the pause began.
     *
     * @throws DisturbedException if the pause has not reached its limit
     */
    void verify() throws IOException;

    /** Whether the engine calls one of the containers unhealthy, until its next health check. */
    default boolean affectsHealth() {
      return false;
    }

    @Override
    void close();
  }

  /**
   * Runs a script in a container, and returns its exit code. Pulls a missing image.
   *
   * @param idleLimit ends the script if it makes no progress for this long
   * @param out receives each line of standard output, and returns whether it shows progress
   * @param err receives each line of standard error, and may throw to make the run fail
   */
  int run(Script script, Duration idleLimit, Predicate<String> out, Consumer<String> err)
      throws IOException;

  /**
   * Pauses the containers that can write the volumes or host paths. They resume after {@code limit}
   * even if this process is killed. A container that exits first needs no pause.
   *
   * @param lasted receives the length of the pause, when it ends
   */
  Pause pauseWriters(String image, Set<String> volumes, Duration limit, Consumer<Duration> lasted)
      throws IOException;

  /** Returns the names of the running containers that use a host path. */
  default List<String> usersOf(String hostPath) {
    return List.of();
  }

  /** Returns the engine's data directory, if this process sees the engine's host paths. */
  default Optional<Path> engineRoot() {
    return Optional.empty();
  }

  /** Returns what the tasks mount, although their services may not declare it. */
  default List<UnsavedData> findUnsaved() {
    return List.of();
  }

  /** Ends the scripts and pauses of the daemon's previous run. */
  void removeLeftovers();
}
