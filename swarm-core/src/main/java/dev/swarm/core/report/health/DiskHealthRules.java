package dev.swarm.core.report.health;

import dev.swarm.core.model.NodeCondition;

/** Reports the nodes whose engines are low on disk space. */
public final class DiskHealthRules {
  private DiskHealthRules() {}

  static void check(NodeCondition lowDisk, String who, String nodeReference, ProblemList problems) {
    problems.add(
        ProblemKind.ENGINE_DISK_LOW,
        nodeReference,
        "the container engine of %s is low on disk space in %s, so the node is the last choice for new tasks"
            .formatted(who, lowDisk.detail()),
        "to remove unused images, run 'swarm image prune --node %s'; if that frees too little, run 'docker system df' on the node, or enlarge the filesystem"
            .formatted(nodeReference));
  }
}
