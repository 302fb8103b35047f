package dev.swarm.cli.client.command.compose;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.compose.YamlValue.Mapping;
import dev.swarm.cli.client.command.compose.YamlValue.Scalar;
import dev.swarm.cli.client.command.spec.JsonFieldEditor;
import dev.swarm.cli.http.Json;
import dev.swarm.core.text.DurationParser;
import dev.swarm.core.text.NumberParser;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts the {@code deploy:} section of a Compose service to parts of a ServiceSpec. */
final class ComposeDeployConverter {
  private ComposeDeployConverter() {}

  static ObjectNode mode(Mapping service) {
    Mapping deploy = service.child("deploy");
    Optional<Scalar> replicas = deploy.scalar("replicas").or(() -> service.scalar("scale"));
    replicas.ifPresent(ComposeDeployConverter::natural);
    Optional<Long> count = replicas.map(scalar -> Long.valueOf(scalar.text()));
    ObjectNode mode = Json.object();
    String wanted = deploy.text("mode").orElse("replicated");
    switch (wanted) {
      case "global", "global-job" -> {
        if (replicas.isPresent()) {
          throw replicas
              .get()
              .place()
              .error("replicas can only be used with replicated or replicated-job mode");
        }
        mode.putObject(wanted.equals("global") ? "Global" : "GlobalJob");
      }
      case "replicated-job" -> {
        ObjectNode job = mode.putObject("ReplicatedJob");
        count.ifPresent(n -> job.put("MaxConcurrent", n).put("TotalCompletions", n));
      }
      default -> {
        ObjectNode replicated = mode.putObject("Replicated");
        count.ifPresent(n -> replicated.put("Replicas", n));
      }
    }
    return mode;
  }

  private static void natural(Scalar number) {
    if (number.text().startsWith("-")) {
      throw number.place().error(number.text() + " cannot be negative");
    }
  }

  static ObjectNode update(Mapping config) {
    ObjectNode node = Json.object();
    config.scalar("parallelism").ifPresent(ComposeDeployConverter::natural);
    node.put("Parallelism", config.number("parallelism").orElse(1L));
    duration(config, "delay", node, "Delay");
    config.text("failure_action").ifPresent(action -> node.put("FailureAction", action));
    duration(config, "monitor", node, "Monitor");
    node.put(
        "MaxFailureRatio",
        config.text("max_failure_ratio").map(NumberParser::ratio).orElse(BigDecimal.ZERO));
    config.text("order").ifPresent(order -> node.put("Order", order));
    return node;
  }

  static void duration(Mapping from, String key, ObjectNode to, String field) {
    from.text(key).ifPresent(text -> to.put(field, DurationParser.parseNanos(text)));
  }

  static ObjectNode resources(Mapping resources) {
    ObjectNode node = Json.object();
    resources
        .get("limits")
        .ifPresent(
            yamlValue -> {
              Mapping limits = (Mapping) yamlValue;
              ObjectNode out = amounts(limits);
              limits.number("pids").ifPresent(pids -> out.put("Pids", pids));
              node.set("Limits", out);
            });
    resources
        .get("reservations")
        .ifPresent(
            yamlValue -> {
              Mapping reservations = (Mapping) yamlValue;
              ObjectNode out = amounts(reservations);
              JsonFieldEditor.setItems(out, "GenericResources", generic(reservations));
              node.set("Reservations", out);
            });
    return node;
  }

  private static ObjectNode amounts(Mapping from) {
    ObjectNode out = Json.object();
    from.text("cpus").ifPresent(cpus -> out.put("NanoCPUs", NumberParser.nanoCpus(cpus)));
    from.text("memory").ifPresent(memory -> out.put("MemoryBytes", NumberParser.bytes(memory)));
    return out;
  }

  private static List<ObjectNode> generic(Mapping reservations) {
    List<ObjectNode> all = new ArrayList<>();
    for (YamlValue item : reservations.items("generic_resources")) {
      Mapping discrete = ((Mapping) item).child("discrete_resource_spec");
      ObjectNode resource = Json.object();
      resource
          .putObject("DiscreteResourceSpec")
          .put("Kind", discrete.text("kind").orElse(""))
          .put("Value", discrete.number("value").orElse(0L));
      all.add(resource);
    }
    return all;
  }

  /**
   * Returns the restart policy from {@code deploy.restart_policy}, or else from {@code restart}.
   */
  static Optional<ObjectNode> restartPolicy(Mapping service) {
    Optional<YamlValue> deployed = service.child("deploy").get("restart_policy");
    if (deployed.isEmpty()) {
      return service.scalar("restart").flatMap(ComposeDeployConverter::restart);
    }
    Mapping policy = (Mapping) deployed.get();
    ObjectNode node = Json.object();
    policy.text("condition").ifPresent(condition -> node.put("Condition", condition));
    duration(policy, "delay", node, "Delay");
    policy.scalar("max_attempts").ifPresent(ComposeDeployConverter::natural);
    policy.number("max_attempts").ifPresent(attempts -> node.put("MaxAttempts", attempts));
    duration(policy, "window", node, "Window");
    return Optional.of(node);
  }

  private static Optional<ObjectNode> restart(Scalar restart) {
    String text = restart.text();
    int colon = text.indexOf(':');
    String attempts = colon < 0 ? "" : text.substring(colon + 1);
    String name = colon < 0 ? text : text.substring(0, colon);
    boolean counts = name.equals("on-failure") && attempts.matches("\\d{1,9}");
    if (colon >= 0 && !counts) {
      throw restart
          .place()
          .error("\"" + text + "\" must be a restart policy name or on-failure:ATTEMPTS");
    }
    ObjectNode node = Json.object();
    switch (name) {
      case "", "no" -> {
        return Optional.empty();
      }
      case "always", "unless-stopped" -> node.put("Condition", "any");
      case "on-failure" -> node.put("Condition", "on-failure");
      default ->
          throw restart
              .place()
              .error(
                  "unknown policy '"
                      + name
                      + "' (must be one of 'no', 'always', 'on-failure', or 'unless-stopped')");
    }
    if (counts && Long.parseLong(attempts) > 0) {
      node.put("MaxAttempts", Long.parseLong(attempts));
    }
    return Optional.of(node);
  }

  static ObjectNode placement(Mapping placement) {
    ObjectNode node = Json.object();
    JsonFieldEditor.setStrings(node, "Constraints", placement.texts("constraints"));
    List<ObjectNode> preferences = new ArrayList<>();
    for (YamlValue item : placement.items("preferences")) {
      ObjectNode preference = Json.object();
      preference
          .putObject("Spread")
          .put("SpreadDescriptor", ((Mapping) item).text("spread").orElse(""));
      preferences.add(preference);
    }
    JsonFieldEditor.setItems(node, "Preferences", preferences);
    placement.scalar("max_replicas_per_node").ifPresent(ComposeDeployConverter::natural);
    placement.number("max_replicas_per_node").ifPresent(n -> node.put("MaxReplicas", n));
    return node;
  }
}
