package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.compose.YamlValue.Mapping;
import dev.swarm.cli.client.command.compose.YamlValue.Scalar;
import dev.swarm.cli.client.command.compose.YamlValue.Sequence;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Orders a Compose project's services by {@code depends_on}. The schema does not validate that key,
 * because only an ordered deploy reads it.
 */
public final class ServiceDependencies {
  /** A {@code depends_on} condition, from the weakest to the strongest. */
  public enum Condition {
    SERVICE_STARTED,
    SERVICE_HEALTHY,
    SERVICE_COMPLETED_SUCCESSFULLY;

    /** Returns the condition as it is written in a Compose file. */
    public String keyword() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Services that are deployed together. Names have no stack prefix.
   *
   * @param after the services of earlier stages that must meet a condition first
   */
  public record Stage(Map<String, Condition> after, List<String> services) {}

  private record Dependency(String service, Condition condition, SourcePosition position) {}

  private static final ComposeSchema LONG_SYNTAX =
      new YamlMappingSchema()
          .field("condition", ComposeValueSchemas.TEXT)
          .field("required", ComposeValueSchemas.BOOLEAN)
          .field("restart", ComposeValueSchemas.BOOLEAN);

  private final Mapping services;
  private final Map<String, List<Dependency>> dependencies = new LinkedHashMap<>();
  private final Map<String, Integer> depths = new HashMap<>();

  private ServiceDependencies(ComposeProject composeProject) {
    services = composeProject.services();
    for (String name : composeProject.serviceNames()) {
      dependencies.put(name, read(services.child(name)));
    }
  }

  /**
   * Returns the stages in deploy order.
   *
   * @throws ComposeError for a cycle, an undefined service or a condition that cannot be met
   */
  public static List<Stage> stages(ComposeProject composeProject) {
    return new ServiceDependencies(composeProject).stages();
  }

  private List<Stage> stages() {
    List<Stage> stages = new ArrayList<>();
    dependencies.forEach(
        (name, own) -> {
          int depth = depth(name, new ArrayList<>());
          while (stages.size() <= depth) {
            stages.add(new Stage(new LinkedHashMap<>(), new ArrayList<>()));
          }
          Stage stage = stages.get(depth);
          stage.services().add(name);
          for (Dependency each : own) {
            stage.after().merge(each.service(), each.condition(), ServiceDependencies::stronger);
          }
        });
    return stages;
  }

  private static Condition stronger(Condition a, Condition b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  /** Returns the length of the longest chain of dependencies that starts at the service. */
  private int depth(String name, List<String> path) {
    Integer known = depths.get(name);
    if (known != null) {
      return known;
    }
    path.add(name);
    int depth = 0;
    for (Dependency each : dependencies.getOrDefault(name, List.of())) {
      int start = path.indexOf(each.service());
      if (start >= 0) {
        String cycle = String.join(" -> ", path.subList(start, path.size()));
        throw each.position()
            .error(
                "dependency cycle: %s -> %s; remove one of these dependencies"
                    .formatted(cycle, each.service()));
      }
      depth = Math.max(depth, 1 + depth(each.service(), path));
    }
    path.removeLast();
    depths.put(name, depth);
    return depth;
  }

  private List<Dependency> read(Mapping service) {
    List<Dependency> own = new ArrayList<>();
    switch (service.get("depends_on").orElse(Mapping.empty(service.place()))) {
      case Sequence names -> {
        for (YamlValue item : names.items()) {
          if (!(item instanceof Scalar name)) {
            throw item.place().error("must be a service name, not " + item.typeName());
          }
          own.add(checked(name.text(), Condition.SERVICE_STARTED, name.place()));
        }
      }
      case Mapping entries ->
          entries
              .entries()
              .forEach(
                  (name, value) -> {
                    Mapping options = (Mapping) LONG_SYNTAX.read(value, new ComposeWarnings());
                    boolean required = options.get("required").isEmpty() || options.on("required");
                    if (required || services.entries().containsKey(name)) {
                      SourcePosition position = entries.keys().getOrDefault(name, value.place());
                      own.add(checked(name, condition(options), position));
                    }
                  });
      case Scalar other ->
          throw other.place().error("must be a list or a mapping, not " + other.typeName());
    }
    return own;
  }

  private static Condition condition(Mapping options) {
    return options
        .scalar("condition")
        .map(
            given ->
                Arrays.stream(Condition.values())
                    .filter(condition -> condition.keyword().equals(given.text()))
                    .findFirst()
                    .orElseThrow(
                        () ->
                            given
                                .place()
                                .error(
                                    "must be service_started, service_healthy or"
                                        + " service_completed_successfully")))
        .orElse(Condition.SERVICE_STARTED);
  }

  private Dependency checked(String name, Condition condition, SourcePosition position) {
    if (!services.entries().containsKey(name)) {
      throw position.error("undefined service \"" + name + "\"; declare it under \"services:\"");
    }
    if (condition == Condition.SERVICE_COMPLETED_SUCCESSFULLY && !ends(services.child(name))) {
      throw position.error(
          ("service \"%s\" never completes, because its tasks are always restarted; give it"
                  + " \"deploy: {mode: replicated-job}\"")
              .formatted(name));
    }
    return new Dependency(name, condition, position);
  }

  private static boolean ends(Mapping service) {
    return service.child("deploy").text("mode").orElse("").endsWith("-job")
        || ComposeDeployConverter.restartPolicy(service)
            .filter(policy -> !policy.path("Condition").asText("any").equals("any"))
            .isPresent();
  }
}
