package dev.swarm.core.report.health;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Node;
import dev.swarm.core.net.AddressScope;
import dev.swarm.core.network.view.DataPathRule;
import dev.swarm.core.store.Snapshot;
import java.util.Comparator;
import java.util.List;

/** Reports isolated nodes, and clear text between public addresses that no operator has chosen. */
final class DataPathHealthRules {
  private DataPathHealthRules() {}

  static void check(Snapshot state, ProblemList problems) {
    DataPathRule rule = DataPathRule.of(state);
    for (Node node : rule.excludedNodes()) {
      problems.add(
          ProblemKind.NODE_ISOLATED,
          problems.nameOf(node.id(), node.name()),
          rule.cause(node) + ", so it gets no overlay tasks, and no traffic from other nodes",
          rule.encrypts()
              ? "run 'swarm doctor' on the node, and fix the cause that it names; to accept clear"
                  + " text instead, run 'swarm update --data-path-encryption off'"
              : "give the node a private data path address, or " + DataPathRule.DECISION);
    }
    if (state.cluster().filter(swarm -> swarm.dataPathEncryption().isEmpty()).isPresent()) {
      checkUndecided(state, problems);
    }
  }

  private static void checkUndecided(Snapshot state, ProblemList problems) {
    List<Node> nodes = state.nodes().stream().filter(DataPathRule::usesOverlays).toList();
    if (nodes.size() < 2) {
      return;
    }
    nodes.stream()
        .filter(node -> AddressScope.isPublic(node.dataPathAddress()))
        .min(Comparator.comparing(Node::name).thenComparing(Node::id))
        .ifPresent(node ->
            problems.add(
                ProblemKind.OVERLAY_UNENCRYPTED,
                "",
                "overlay traffic is not encrypted by default, although node %s has the public address %s"
                    .formatted(node.name(), node.dataPathAddress()),
                preparation(state, nodes)
                    + "allow IP protocol 50 (ESP) between the nodes, then "
                    + DataPathRule.DECISION));
  }

  private static String preparation(Snapshot state, List<Node> nodes) {
    ClusterFeature feature = ClusterFeature.DATA_PATH_ENCRYPTION;
    boolean ready =
        state.has(feature)
            && nodes.stream().allMatch(node -> feature.isIn(node.description().getFeatureLevel()));
    return ready
        ? ""
        : "upgrade or convert all nodes until the swarm has feature level %d, "
            .formatted(feature.level());
  }
}
