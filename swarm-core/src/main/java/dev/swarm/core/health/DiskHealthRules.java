package dev.swarm.core.health;

import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.store.Snapshot;

/** Reports the nodes whose engines are low on disk space. */
public final class DiskHealthRules {
  private DiskHealthRules() {}

  static void judge(NodeCondition lowDisk, String who, String called, ProblemList problems) {
    problems.add(
        ProblemKind.ENGINE_DISK_LOW,
        called,
        "the container engine of %s is low on disk space in %s, so the node is the last choice for new tasks"
            .formatted(who, lowDisk.detail()),
        "to remove unused images, run 'swarm image prune --node %s'; if that frees too little, run 'docker system df' on the node, or enlarge the filesystem"
            .formatted(called));
  }

  /** Suggests automatic image clean-up once, if a disk is low and no threshold is set. */
  static void advise(HealthFacts facts, Snapshot state, ProblemList problems) {
    boolean low =
        facts.nodes().stream()
            .flatMap(node -> node.conditions().stream())
            .anyMatch(condition -> condition.kind() == NodeCondition.Kind.LOW_DISK);
    if (!low
        || state.featureLevel() < FeatureLevel.IMAGE_PRUNING
        || state
            .cluster()
            .flatMap(swarm -> swarm.imagePrunePolicy().thresholdPercent())
            .isPresent()) {
      return;
    }
    problems.add(
        ProblemKind.IMAGE_PRUNING_OFF,
        "",
        "a disk is low, and automatic image clean-up by disk usage is off",
        "to turn it on, run 'swarm update --image-prune-threshold 85'");
  }
}
