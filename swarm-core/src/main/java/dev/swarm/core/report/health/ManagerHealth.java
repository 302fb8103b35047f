package dev.swarm.core.report.health;

import java.time.Duration;
import java.util.Optional;

/**
 * The result of checking the health of one voting manager.
 *
 * @param name its hostname, or its ID if the hostname is unknown
 * @param answer its response; empty if it did not respond
 * @param silence a message that explains why it did not respond
 */
public record ManagerHealth(
    String id,
    String name,
    String address,
    boolean leads,
    Optional<Answer> answer,
    String silence) {

  /**
   * A manager's response to a health check.
   *
   * @param read the result of a linearizable read through the manager
   * @param commit the result of committing a no-op entry through the manager
   */
  public record Answer(Trial read, Trial commit, Disk disk) {}

  /**
   * The result of a test read or write through a manager.
   *
   * @param failure the error message; empty on success
   */
  public record Trial(Duration took, String failure) {
    public boolean worked() {
      return failure.isEmpty();
    }
  }

  /**
   * The usage of the disk that holds a manager's Raft log.
   *
   * @param sizeBytes 0 if the manager stores nothing on disk
   */
  public record Disk(long freeBytes, long sizeBytes, long logBytes) {
    public static final Disk NONE = new Disk(0, 0, 0);
  }

  /** Whether both the test read and the test write succeeded. */
  public boolean serves() {
    return answer
        .filter(response -> response.read().worked() && response.commit().worked())
        .isPresent();
  }
}
