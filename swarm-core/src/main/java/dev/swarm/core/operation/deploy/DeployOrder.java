package dev.swarm.core.operation.deploy;

import dev.swarm.core.model.spec.RestartPolicy;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.v1.Dependency;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Groups the services of a stack into stages, by the length of their chains of dependencies. */
public final class DeployOrder {
  private static final List<Goal> WEAKEST_FIRST =
      List.of(Goal.STARTED, Goal.HEALTHY, Goal.RUNNING, Goal.CONVERGED, Goal.COMPLETED);

  /**
   * Services that are submitted together.
   *
   * @param after what the services of earlier stages must reach first
   */
  public record Stage(List<Dependency> after, List<StackService> services) {}

  /** Thrown for a dependency that can never be met. */
  public static final class InvalidDependency extends IllegalArgumentException {
    private static final long serialVersionUID = 1;
    private final String service;
    private final String dependency;

    private InvalidDependency(String service, String dependency, String message) {
      super(message);
      this.service = service;
      this.dependency = dependency;
    }

    public String service() {
      return service;
    }

    public String dependency() {
      return dependency;
    }
  }

  private final Map<String, StackService> services = new LinkedHashMap<>();
  private final Map<String, Integer> depths = new HashMap<>();
  private final StackNamespace stack;

  private DeployOrder(StackNamespace stack, List<StackService> all) {
    this.stack = stack;
    all.forEach(service -> services.put(StackParts.name(service), service));
  }

  /**
   * Returns the stages in deploy order.
   *
   * @throws InvalidDependency for a cycle, an unknown service, or a goal that it cannot reach
   */
  public static List<Stage> stages(StackNamespace stack, List<StackService> services) {
    DeployOrder order = new DeployOrder(stack, services);
    Map<Integer, List<StackService>> byDepth = new TreeMap<>();
    for (StackService service : services) {
      byDepth.computeIfAbsent(order.depth(service), key -> new ArrayList<>()).add(service);
    }
    return byDepth.values().stream().map(DeployOrder::stage).toList();
  }

  private static Stage stage(List<StackService> services) {
    Map<String, Dependency> after = new LinkedHashMap<>();
    BinaryOperator<Dependency> stronger =
        BinaryOperator.maxBy(
            Comparator.comparingInt(each -> WEAKEST_FIRST.indexOf(each.getGoal())));
    services.forEach(service ->
        service.getAfterList().forEach(each -> after.merge(each.getService(), each, stronger)));
    return new Stage(List.copyOf(after.values()), writersFirst(services));
  }

  /** A volume's readers would otherwise start on other nodes, before its writer has chosen one. */
  private static List<StackService> writersFirst(List<StackService> services) {
    Set<String> written =
        services.stream().flatMap(service -> volumes(service, false)).collect(Collectors.toSet());
    return services.stream()
        .sorted(Comparator.comparing(service -> volumes(service, true).anyMatch(written::contains)))
        .toList();
  }

  private static Stream<String> volumes(StackService service, boolean readOnly) {
    return service.getSpec().getTask().getContainer().getMountsList().stream()
        .filter(mount -> Storage.isLocal(mount) && mount.getReadonly() == readOnly)
        .map(Mount::getSource);
  }

  /** Searches without recursion, because a chain can be as long as the stack is large. */
  private int depth(StackService root) {
    SequencedMap<String, Iterator<Dependency>> path = new LinkedHashMap<>();
    path.put(StackParts.name(root), root.getAfterList().iterator());
    while (!path.isEmpty()) {
      Map.Entry<String, Iterator<Dependency>> last = path.lastEntry();
      if (last.getValue().hasNext()) {
        Dependency next = last.getValue().next();
        StackService found = checked(next, path.sequencedKeySet());
        if (!depths.containsKey(next.getService())) {
          path.put(next.getService(), found.getAfterList().iterator());
        }
      } else {
        path.remove(last.getKey());
        depths.put(
            last.getKey(),
            services.getOrDefault(last.getKey(), root).getAfterList().stream()
                .mapToInt(each -> 1 + depths.getOrDefault(each.getService(), 0))
                .max()
                .orElse(0));
      }
    }
    return depths.getOrDefault(StackParts.name(root), 0);
  }

  private StackService checked(Dependency dependency, SequencedSet<String> path) {
    String name = dependency.getService();
    String shown = stack.descope(name);
    StackService found = services.get(name);
    String problem;
    if (found == null) {
      problem = "undefined service \"%s\"; add it to the stack".formatted(shown);
    } else if (path.contains(name)) {
      String cycle =
          path.stream()
              .dropWhile(each -> !each.equals(name))
              .map(stack::descope)
              .collect(Collectors.joining(" -> "));
      problem =
          "dependency cycle: %s -> %s; remove one of these dependencies".formatted(cycle, shown);
    } else if (dependency.getGoal() == Goal.COMPLETED && !ends(found.getSpec())) {
      problem =
          "service \"%s\" never completes, because its tasks are always restarted; give it \"deploy: {mode: replicated-job}\""
              .formatted(shown);
    } else if (dependency.getGoal() == Goal.COMPLETED && Schedule.of(found.getSpec()).isPresent()) {
      problem =
          "service \"%s\" has a schedule, so a deploy does not run it; remove the condition"
              .formatted(shown);
    } else if (dependency.getGoal() == Goal.UNRECOGNIZED) {
      problem = "the goal for service \"%s\" is unknown".formatted(shown);
    } else {
      return found;
    }
    throw new InvalidDependency(path.getLast(), name, problem);
  }

  private static boolean ends(ServiceSpec spec) {
    return ServiceMode.parse(spec).isJob()
        || RestartPolicy.parse(spec.getTask()).condition() != RestartPolicy.Condition.ANY;
  }
}
