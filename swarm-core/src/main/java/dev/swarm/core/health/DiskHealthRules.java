package dev.swarm.core.health;

import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayList;
import java.util.List;

/** Reports the nodes whose engines are low on disk space. */
public final class DiskHealthRules {
  private DiskHealthRules() {}

  static String describe(NodeCondition lowDisk, String who, String called) {
    return "the container engine of %s is low on disk space in %s, so the node is the last choice for new tasks: to remove unused images, run 'swarm image prune --node %s'; if that frees too little, run 'docker system df' on the node, or enlarge the filesystem"
        .formatted(who, lowDisk.detail(), called);
  }

  /** Suggests automatic image clean-up once, if a disk is low and no threshold is set. */
  public static HealthReport withAdvice(HealthReport report, Snapshot state) {
    boolean low =
        report.facts().nodes().stream()
            .flatMap(node -> node.conditions().stream())
            .anyMatch(condition -> condition.kind() == NodeCondition.Kind.LOW_DISK);
    if (!low
        || state.featureLevel() < FeatureLevel.IMAGE_PRUNING
        || state
            .cluster()
            .flatMap(swarm -> swarm.imagePrunePolicy().thresholdPercent())
            .isPresent()) {
      return report;
    }
    List<String> problems = new ArrayList<>(report.problems());
    problems.add(
        "a disk is low, and automatic image clean-up by disk usage is off: to turn it on, run"
            + " 'swarm update --image-prune-threshold 85'");
    return new HealthReport(report.status(), report.quorum(), problems, report.facts());
  }
}
