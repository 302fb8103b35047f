package dev.swarm.core.health;

import dev.swarm.core.health.ManagerHealth.Answer;
import dev.swarm.core.health.ManagerHealth.Disk;
import dev.swarm.core.health.ManagerHealth.Trial;
import java.time.Duration;
import java.util.List;

/**
 * Reports a manager that is unresponsive, cannot reach the leader, commits slowly or is low on disk
 * space.
 */
final class ManagerHealthRules {
  /** The commit latency that is reported as slow, because it can cause a leader election. */
  private static final Duration SLOW = Duration.ofSeconds(1);

  private static final long DISK_FREE_BYTES_MIN = 512L << 20;

  private ManagerHealthRules() {}

  /** Adds the manager's problems. If the cluster has no {@code quorum}, checks only disk space. */
  static void judge(
      ManagerHealth manager, HealthFacts facts, boolean quorum, List<String> problems) {
    String who = "manager " + manager.name();
    if (manager.answer().isEmpty()) {
      if (quorum) {
        problems.add(
            "%s (%s) does not respond: %s. Start its daemon; if the manager is permanently lost, demote and remove it: run 'swarm node demote %s' and 'swarm node rm --force %s', then add a new manager"
                .formatted(
                    who, manager.address(), manager.silence(), manager.name(), manager.name()));
      }
      return;
    }
    Answer answer = manager.answer().get();
    if (quorum) {
      judge(who, answer, problems);
    }
    if (isShort(answer.disk())) {
      problems.add(
          "%s has %s left on the disk that holds its Raft log (log size: %s): free up space in its --data-dir; a manager stops if it cannot write the log"
              .formatted(
                  who,
                  DurationAndSizeFormatter.bytes(answer.disk().freeBytes()),
                  DurationAndSizeFormatter.bytes(answer.disk().logBytes())));
    }
  }

  private static void judge(String who, Answer answer, List<String> problems) {
    Trial failed = answer.read().worked() ? answer.commit() : answer.read();
    if (!failed.worked()) {
      problems.add(
          who
              + " responds, but its requests to the leader fail: "
              + failed.failure()
              + ". Check that it can reach the other managers");
    } else if (answer.commit().took().compareTo(SLOW) > 0) {
      problems.add(
          "a test write to the Raft log through %s took %s: check for a slow disk or network between the managers"
              .formatted(who, DurationAndSizeFormatter.time(answer.commit().took())));
    }
  }

  /** Whether the disk is nearly full. A Raft snapshot needs about as much space as the Raft log. */
  private static boolean isShort(Disk disk) {
    return disk.sizeBytes() > 0
        && disk.freeBytes() < Math.max(DISK_FREE_BYTES_MIN, 2 * disk.logBytes());
  }
}
