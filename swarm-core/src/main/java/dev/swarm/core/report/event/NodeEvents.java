package dev.swarm.core.report.event;

import dev.swarm.core.model.Node;
import dev.swarm.core.store.Delta;
import dev.swarm.v1.HistoryEvent;
import docker.swarmkit.v1.NodeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Describes the changes of a node. */
final class NodeEvents {
  private NodeEvents() {}

  static void describe(Delta.Changed<Node> changed, Consumer<HistoryEvent.Builder> events) {
    Node node = changed.latest();
    if (changed.after().isEmpty()) {
      events.accept(event("removed", node, ""));
      return;
    }
    // A node has no name until it registers.
    Node before = changed.before().filter(old -> !old.hostname().isEmpty()).orElse(null);
    if (before == null) {
      if (!node.hostname().isEmpty()) {
        events.accept(event("joined", node, Occurrence.word(node.spec().getDesiredRole())));
      }
      return;
    }

    if (node.isDown() && !before.isDown()) {
      events.accept(event("down", node, node.status().message()));
    } else if (node.isOnBreak() && !before.isOnBreak()) {
      events.accept(event("disconnected", node, node.status().message()));
    } else if (node.isReady() && (before.isDown() || before.isOnBreak())) {
      events.accept(event("ready", node, ""));
    }
    if (!before.spec().equals(node.spec())) {
      events.accept(event("updated", node, differences(before.spec(), node.spec())));
    }
  }

  private static HistoryEvent.Builder event(String what, Node node, String message) {
    return Occurrence.event("node-" + what, "node/" + node.name(), message);
  }

  private static String differences(NodeSpec before, NodeSpec after) {
    List<String> found = new ArrayList<>();
    compare("role", before.getDesiredRole(), after.getDesiredRole(), found);
    compare("availability", before.getAvailability(), after.getAvailability(), found);
    if (!before.getAnnotations().getLabelsMap().equals(after.getAnnotations().getLabelsMap())) {
      found.add("labels");
    }
    return String.join(", ", found);
  }

  private static void compare(String name, Enum<?> before, Enum<?> after, List<String> found) {
    if (!before.equals(after)) {
      found.add(name + " " + Occurrence.word(before) + " → " + Occurrence.word(after));
    }
  }
}
