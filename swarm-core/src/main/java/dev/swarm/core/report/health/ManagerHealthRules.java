package dev.swarm.core.report.health;

import dev.swarm.core.base.text.DurationAndSizeFormatter;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.operation.image.ImageCopies;
import dev.swarm.core.report.health.ManagerHealth.Answer;
import dev.swarm.core.report.health.ManagerHealth.Disk;
import dev.swarm.core.report.health.ManagerHealth.Trial;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NodeRole;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * Reports a manager that is unresponsive, cannot reach the leader, commits slowly or is low on disk
 * space.
 */
final class ManagerHealthRules {
  /** The commit latency that is reported as slow, because it can cause a leader election. */
  private static final Duration SLOW = Duration.ofSeconds(1);

  private static final long DISK_FREE_BYTES_MIN = 512L << 20;
  private static final Duration PROMOTION_TIME = Duration.ofMinutes(2);

  private ManagerHealthRules() {}

  /** Adds the manager's problems. If the cluster has no {@code quorum}, checks only disk space. */
  static void check(
      ManagerHealth manager, HealthFacts facts, boolean quorum, ProblemList problems) {
    String name = problems.nameOf(new NodeId(manager.id()), manager.name());
    String who = "manager " + manager.name();
    if (manager.answer().isEmpty()) {
      if (quorum) {
        problems.add(
            ProblemKind.MANAGER_DOWN,
            name,
            "%s (%s) does not respond: %s".formatted(who, manager.address(), manager.silence()),
            ". ",
            "Start its daemon, or run 'swarm info' on its node for the cause; if the manager is"
                + " permanently lost, "
                + replacement(manager, name, facts));
      }
      return;
    }
    Answer answer = manager.answer().get();
    if (quorum) {
      check(name, who, answer, problems);
    }
    if (isShort(answer.disk())) {
      problems.add(
          ProblemKind.MANAGER_DISK_FULL,
          name,
          "%s has %s left on the disk that holds its Raft log (log size: %s)"
              .formatted(
                  who,
                  DurationAndSizeFormatter.bytes(answer.disk().freeBytes()),
                  DurationAndSizeFormatter.bytes(answer.disk().logBytes())),
          "free up space in its --data-dir; a manager stops if it cannot write the log");
    }
  }

  /** A removal is advised only for a Down node, together with the restore of its data. */
  private static String replacement(ManagerHealth manager, String name, HealthFacts facts) {
    boolean down =
        facts.nodes().stream()
            .anyMatch(node ->
                node.id().value().equals(manager.id()) && NodeHealthRules.isReportedDown(node));
    return down
        ? "follow the steps for Down node " + name
        : "demote it: run 'swarm node demote %s', then add a new manager".formatted(name);
  }

  private static void check(String name, String who, Answer answer, ProblemList problems) {
    Trial failed = answer.read().worked() ? answer.commit() : answer.read();
    if (!failed.worked()) {
      problems.add(
          ProblemKind.MANAGER_FAILING,
          name,
          who + " responds, but its requests to the leader fail: " + failed.failure(),
          ". ",
          "Check that it can reach the other managers");
    } else if (answer.commit().took().compareTo(SLOW) > 0) {
      problems.add(
          ProblemKind.COMMITS_SLOW,
          name,
          "a test write to the Raft log through %s took %s"
              .formatted(who, DurationAndSizeFormatter.time(answer.commit().took())),
          "check for a slow disk or network between the managers");
    }
  }

  /** Reports the nodes that should be managers, but have not joined the Raft group. */
  static void checkPromotions(HealthFacts facts, Snapshot state, ProblemList problems) {
    List<String> voters = facts.managers().stream().map(ManagerHealth::id).toList();
    if (voters.isEmpty()) {
      return; // the managers have not been checked yet
    }
    state.nodes().stream()
        .filter(node -> node.spec().getDesiredRole() == NodeRole.MANAGER && node.isReady())
        .filter(node -> !voters.contains(node.id().value()))
        .filter(node -> facts.at().isAfter(node.meta().updatedAt().plus(PROMOTION_TIME)))
        .sorted(Comparator.comparing(Node::id))
        .forEach(node ->
            problems.add(
                ProblemKind.MANAGER_FAILING,
                problems.nameOf(node.id(), node.hostname()),
                "node %s was promoted, but has not joined the Raft group"
                    .formatted(node.hostname()),
                "check that the managers can reach its advertised address; 'swarm info' on that"
                    + " node gives the reason"));
  }

  static void checkImageSpace(ImageCopies images, Snapshot state, ProblemList problems) {
    images
        .byManager()
        .forEach((manager, stored) -> {
          if (!stored.getSpaceRefusal().isEmpty()) {
            String name = state.nodeName(manager);
            problems.add(
                ProblemKind.IMAGE_STORAGE_FULL,
                problems.nameOf(manager, name),
                "manager %s has no room for pushed images, so pushes and demotions can fail"
                    .formatted(name),
                stored.getSpaceRefusal());
          }
        });
  }

  /** Whether the disk is nearly full. A Raft snapshot needs about as much space as the Raft log. */
  private static boolean isShort(Disk disk) {
    return disk.sizeBytes() > 0
        && disk.freeBytes() < Math.max(DISK_FREE_BYTES_MIN, 2 * disk.logBytes());
  }
}
