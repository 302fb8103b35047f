package dev.swarm.core.loop.whatif;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.Effect;
import docker.swarmkit.v1.NodeRole;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Describes promotions and demotions, with the failures that the managers tolerate afterwards. */
final class ManagerEffects {
  private ManagerEffects() {}

  /**
   * Returns one effect for each node whose desired role changes.
   *
   * @param voters the Raft voters before the request, and whether each is reachable
   */
  static List<Effect> between(Snapshot before, Snapshot after, Map<NodeId, Boolean> voters) {
    List<Node> changed =
        after.nodes().stream()
            .filter(node ->
                before
                    .nodes()
                    .find(node.id())
                    .filter(old -> isManager(old) != isManager(node))
                    .isPresent())
            .sorted(Comparator.comparing(Node::name))
            .toList();
    if (changed.isEmpty()) {
      return List.of();
    }
    Map<NodeId, Boolean> remaining = votersIn(after, voters);
    boolean weaker = tolerated(remaining) < tolerated(voters);
    return changed.stream().map(node -> effect(node, remaining, weaker)).toList();
  }

  /** A promoted node joins the Raft group itself, so it cannot vote while it is Down. */
  private static Map<NodeId, Boolean> votersIn(Snapshot after, Map<NodeId, Boolean> voters) {
    Map<NodeId, Boolean> remaining = new HashMap<>();
    for (Node node : after.nodes().values()) {
      if (isManager(node) && (voters.containsKey(node.id()) || !node.isDown())) {
        remaining.put(node.id(), voters.getOrDefault(node.id(), true));
      }
    }
    return remaining;
  }

  private static boolean isManager(Node node) {
    return node.spec().getDesiredRole() == NodeRole.MANAGER;
  }

  private static long unreachable(Map<NodeId, Boolean> voters) {
    return voters.values().stream().filter(reachable -> !reachable).count();
  }

  private static long tolerated(Map<NodeId, Boolean> voters) {
    int quorum = voters.size() / 2 + 1;
    return Math.max(0, voters.size() - unreachable(voters) - quorum);
  }

  private static Effect effect(Node node, Map<NodeId, Boolean> voters, boolean weaker) {
    String change;
    if (!isManager(node)) {
      change = "%s becomes a worker, and can no longer serve the dashboard. The swarm then has";
    } else if (voters.containsKey(node.id())) {
      change = "%s becomes a manager. The swarm then has";
    } else {
      change = "%s is Down, and joins the managers only when it returns. Until then, the swarm has";
    }
    String text = change.formatted(node.name()) + " " + describe(voters);
    return Effects.harmfulIf(
        weaker || !isManager(node),
        Effects.of(Effect.Kind.MANAGERS_CHANGE, node.name(), "", "", text));
  }

  private static String describe(Map<NodeId, Boolean> voters) {
    long unreachable = unreachable(voters);
    long tolerated = tolerated(voters);
    return "%d %s%s, and tolerates the loss of %s"
        .formatted(
            voters.size(),
            voters.size() == 1 ? "manager" : "managers",
            unreachable == 0 ? "" : " (%d unreachable)".formatted(unreachable),
            tolerated == 0 ? "none" : Long.toString(tolerated));
  }
}
