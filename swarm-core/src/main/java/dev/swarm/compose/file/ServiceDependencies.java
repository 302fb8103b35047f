package dev.swarm.compose.file;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.yaml.ComposeSchema;
import dev.swarm.compose.yaml.ComposeValueSchemas;
import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.YamlMappingSchema;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.operation.deploy.DeployOrder;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Reads the {@code depends_on} of a Compose project's services. The schema does not validate that
 * key, because only an ordered deploy reads it.
 */
public final class ServiceDependencies {
  /** A task with a health check counts as running only once it is healthy. */
  private static final Map<Goal, String> CONDITIONS =
      Map.of(
          Goal.STARTED,
          "service_started",
          Goal.CONVERGED,
          "service_healthy",
          Goal.COMPLETED,
          "service_completed_successfully");

  static final ComposeSchema LONG_SYNTAX =
      new YamlMappingSchema()
          .field("condition", ComposeValueSchemas.TEXT)
          .field("required", ComposeValueSchemas.BOOLEAN)
          .field("restart", ComposeValueSchemas.BOOLEAN);

  private final Mapping services;
  private final Set<String> inactive;
  private final StackNamespace stack;

  /** The position of each dependency, by the full names of the two services. */
  private final Map<List<String>, SourcePosition> positions = new HashMap<>();

  ServiceDependencies(ComposeProject project, StackNamespace stack) {
    this.services = project.services();
    this.inactive = project.inactiveServices();
    this.stack = stack;
  }

  /** Returns the {@code depends_on} condition that stands for a goal. */
  public static String condition(Goal goal) {
    return CONDITIONS.getOrDefault(
        goal == Goal.HEALTHY ? Goal.CONVERGED : goal, goal.name().toLowerCase(Locale.ROOT));
  }

  /**
   * Adds the dependencies to the stack's services.
   *
   * @throws ComposeError for a cycle, an undefined service or a condition that cannot be met
   */
  void addTo(StackSpec.Builder spec) {
    spec.getServicesBuilderList().forEach(this::read);
    try {
      var _ = DeployOrder.stages(stack, spec.getServicesList());
    } catch (DeployOrder.InvalidDependency e) {
      throw positions
          .getOrDefault(List.of(e.service(), e.dependency()), services.position())
          .error(String.valueOf(e.getMessage()));
    }
  }

  private void read(StackService.Builder into) {
    Mapping service = services.child(stack.descope(into.getSpec().getAnnotations().getName()));
    switch (service.get("depends_on").orElse(Mapping.empty(service.position()))) {
      case Sequence names -> {
        for (YamlValue item : names.items()) {
          if (!(item instanceof Scalar name)) {
            throw item.position().error("must be a service name, not " + item.typeName());
          }
          add(into, name.text(), Goal.STARTED, name.position());
        }
      }
      case Mapping entries ->
          entries.entries().forEach((name, value) -> readLongSyntax(into, name, value, entries));
      case Scalar other ->
          throw other.position().error("must be a list or a mapping, not " + other.typeName());
    }
  }

  private void readLongSyntax(
      StackService.Builder into, String name, YamlValue value, Mapping entries) {
    Mapping options = (Mapping) LONG_SYNTAX.read(value, new ComposeWarnings());
    boolean required = options.get("required").isEmpty() || options.on("required");
    if (required || services.entries().containsKey(name)) {
      Goal goal = options.scalar("condition").map(ServiceDependencies::goal).orElse(Goal.STARTED);
      add(into, name, goal, entries.keys().getOrDefault(name, value.position()));
    }
  }

  private static Goal goal(Scalar given) {
    for (Goal goal : CONDITIONS.keySet()) {
      if (condition(goal).equals(given.text())) {
        return goal;
      }
    }
    throw given
        .position()
        .error("must be service_started, service_healthy or service_completed_successfully");
  }

  private void add(StackService.Builder into, String name, Goal goal, SourcePosition position) {
    if (inactive.contains(name)) {
      return;
    }
    if (!services.entries().containsKey(name)) {
      throw position.error("undefined service \"" + name + "\"; declare it under \"services:\"");
    }
    into.addAfterBuilder().setService(stack.scope(name)).setGoal(goal);
    positions.put(List.of(into.getSpec().getAnnotations().getName(), stack.scope(name)), position);
  }
}
