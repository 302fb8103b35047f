package dev.swarm.core.placement.filter;

import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.core.model.Node;
import java.util.Locale;

/** Groups nodes for a spread placement preference. */
public final class SpreadGroups {
  private static final String NODE_LABELS = "node.labels.";
  private static final String ENGINE_LABELS = "engine.labels.";

  private SpreadGroups() {}

  /** Returns the node's value for a descriptor such as {@code node.labels.zone}; may be empty. */
  public static String valueOf(Node node, String descriptor) {
    String lower = descriptor.toLowerCase(Locale.ROOT);
    switch (lower) {
      case "node.id" -> {
        return node.id().value();
      }
      case "node.hostname" -> {
        return node.hostname();
      }
      case "node.platform.os" -> {
        return node.description().getPlatform().getOs();
      }
      case "node.platform.arch" -> {
        return Constraint.architecture(node.description().getPlatform().getArchitecture());
      }
      default -> {}
    }
    if (lower.startsWith(NODE_LABELS)) {
      return node.spec()
          .getAnnotations()
          .getLabelsOrDefault(descriptor.substring(NODE_LABELS.length()), "");
    }
    if (lower.startsWith(ENGINE_LABELS)) {
      return node.description()
          .getEngine()
          .getLabelsOrDefault(descriptor.substring(ENGINE_LABELS.length()), "");
    }
    return ""; // an unknown descriptor puts all nodes in one branch
  }
}
