package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.constraint.Constraint;
import dev.swarm.core.spec.Privilege;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The container nodes that meet a service's constraints, as the Engine API describes them. */
record EligibleNodes(List<JsonNode> nodes) {
  static EligibleNodes of(JsonNode spec, JsonNode allNodes) {
    List<String> texts =
        spec.at("/TaskTemplate/Placement/Constraints").valueStream().map(JsonNode::asText).toList();
    try {
      List<Constraint> constraints = Constraint.parseAll(texts);
      return new EligibleNodes(
          allNodes
              .valueStream()
              .filter(EligibleNodes::runsContainers)
              .filter(node -> constraints.stream().allMatch(c -> c.matchesValue(value(node, c))))
              .toList());
    } catch (Constraint.MalformedConstraintException e) {
      return new EligibleNodes(List.of()); // the manager reports the constraint
    }
  }

  /** Whether a node that can take tasks now allows the privileges. */
  boolean anyAllows(Set<Privilege> privileges) {
    return nodes.stream()
        .filter(node -> node.at("/Status/State").asText().equals("ready"))
        .filter(node -> node.at("/Spec/Availability").asText().equals("active"))
        .anyMatch(node -> allows(node, privileges));
  }

  boolean allAllow(Set<Privilege> privileges) {
    return nodes.stream().allMatch(node -> allows(node, privileges));
  }

  private static boolean allows(JsonNode node, Set<Privilege> privileges) {
    List<String> allowed = plugins(node, Privilege.PLUGIN_TYPE);
    return privileges.stream().map(Privilege::key).allMatch(allowed::contains);
  }

  private static boolean runsContainers(JsonNode node) {
    List<String> runtimes = plugins(node, "Runtime");
    return runtimes.isEmpty() || runtimes.contains("container") || runtimes.contains("engine-away");
  }

  private static List<String> plugins(JsonNode node, String type) {
    return node.at("/Description/Engine/Plugins")
        .valueStream()
        .filter(plugin -> plugin.path("Type").asText().equals(type))
        .map(plugin -> plugin.path("Name").asText())
        .toList();
  }

  private static String value(JsonNode node, Constraint constraint) {
    String key = constraint.key().toLowerCase(Locale.ROOT);
    JsonNode value =
        switch (key) {
          case "node.id" -> node.path("ID");
          case "node.hostname" -> node.at("/Description/Hostname");
          case "node.ip" -> node.at("/Status/Addr");
          case "node.role" -> node.at("/Spec/Role");
          case "node.platform.os" -> node.at("/Description/Platform/OS");
          case "node.platform.arch" -> node.at("/Description/Platform/Architecture");
          case Constraint.ENGINE_VERSION -> node.at("/Description/Engine/EngineVersion");
          default ->
              node.at(key.startsWith("node.") ? "/Spec/Labels" : "/Description/Engine/Labels")
                  .path(constraint.key().split("\\.", 3)[2]);
        };
    return value.asText();
  }
}
