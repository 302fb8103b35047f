package dev.swarm.core.operation.deploy;

import dev.swarm.core.model.spec.RestartPolicy;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.Sidecar;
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
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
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

  private List<Dependency> dependencies(StackService service) {
    return dependencies(service, services::containsKey);
  }

  /**
   * Returns what a service waits for. A sidecar follows its owner, even if it does not list that
   * dependency.
   *
   * @param isDeployed whether the deploy submits the service of a name
   */
  static List<Dependency> dependencies(StackService service, Predicate<String> isDeployed) {
    List<Dependency> all = new ArrayList<>(service.getAfterList());
    ownerOf(service)
        .filter(isDeployed)
        .map(owner -> Dependency.newBuilder().setService(owner).setGoal(Goal.STARTED).build())
        .ifPresent(all::add);
    return all;
  }

  private static Optional<String> ownerOf(StackService service) {
    return Sidecar.of(service.getSpec().getAnnotations()).map(Sidecar::owner);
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
    return byDepth.values().stream().map(order::stage).toList();
  }

  private Stage stage(List<StackService> members) {
    Map<String, Dependency> after = new LinkedHashMap<>();
    BinaryOperator<Dependency> stronger =
        BinaryOperator.maxBy(
            Comparator.comparingInt(each -> WEAKEST_FIRST.indexOf(each.getGoal())));
    members.forEach(service ->
        dependencies(service).forEach(each -> after.merge(each.getService(), each, stronger)));
    return new Stage(List.copyOf(after.values()), writersFirst(members));
  }

  /**
   * Puts the readers of a local volume after its writers. A reader that came first could start on
   * another node than the one that the writer then chooses.
   */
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
    path.put(StackParts.name(root), dependencies(root).iterator());
    while (!path.isEmpty()) {
      Map.Entry<String, Iterator<Dependency>> last = path.lastEntry();
      if (last.getValue().hasNext()) {
        Dependency next = last.getValue().next();
        StackService found = checked(next, path.sequencedKeySet());
        if (!depths.containsKey(next.getService())) {
          path.put(next.getService(), dependencies(found).iterator());
        }
      } else {
        path.remove(last.getKey());
        depths.put(
            last.getKey(),
            dependencies(services.getOrDefault(last.getKey(), root)).stream()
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
      problem = describeCycle(path.stream().dropWhile(each -> !each.equals(name)).toList());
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

  /**
   * Describes a dependency cycle. If it has a sidecar, the advice is to remove another dependency
   * than the one on its owner, because the owner's network may be a VPN.
   */
  private String describeCycle(List<String> cycle) {
    String remedy = "remove one of these dependencies";
    for (int i = 0; i < cycle.size(); i++) {
      String next = cycle.get((i + 1) % cycle.size());
      if (ownerOf(Objects.requireNonNull(services.get(cycle.get(i)))).equals(Optional.of(next))) {
        remedy =
            "%s must start after its owner %s, so remove another of these dependencies"
                .formatted(stack.descope(cycle.get(i)), stack.descope(next));
      }
    }
    return "dependency cycle: %s -> %s; %s"
        .formatted(
            cycle.stream().map(stack::descope).collect(Collectors.joining(" -> ")),
            stack.descope(cycle.getFirst()),
            remedy);
  }

  private static boolean ends(ServiceSpec spec) {
    return ServiceMode.parse(spec).isJob()
        || RestartPolicy.parse(spec.getTask()).condition() != RestartPolicy.Condition.ANY;
  }
}
