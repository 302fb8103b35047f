package dev.swarm.compose.project;

import dev.swarm.compose.file.ComposePathResolver;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.ProjectNormalizer;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Stops and starts a project's service by editing its spec. The next deploy replaces that spec, and
 * so also starts a stopped service.
 */
public final class ProjectStops {

  private ProjectStops() {}

  public static boolean isStopped(ServiceSpec service) {
    return StoppedServices.isStopped(service);
  }

  /** False for a job. A job ends by itself, and the update that stops it would run it again. */
  public static boolean canStop(ServiceSpec service) {
    return !ServiceMode.parse(service).isJob();
  }

  public static void stop(ServiceSpec.Builder service) {
    StoppedServices.stop(service);
  }

  /**
   * Returns a deploy that starts no task. New and changed services are stopped, and the others stay
   * as they are.
   *
   * @param recreate whether changed services are updated
   */
  public static DeployRequest withoutStart(
      DeployRequest request, StackPlan plan, boolean recreate, Consumer<String> warnings) {
    Set<String> kept =
        plan.getServicesList().stream()
            .filter(service -> service.hasBefore() && !(recreate && needsUpdate(service)))
            .map(StackPlan.Service::getName)
            .collect(Collectors.toSet());
    DeployRequest.Builder result = request.toBuilder();
    result.getSpecBuilder().clearServices();
    for (StackService service : request.getSpec().getServicesList()) {
      String name = service.getSpec().getAnnotations().getName();
      if (kept.contains(name)) {
        result.addKeep(name);
      } else if (service.getSpec().hasGlobalJob()) {
        result.addKeep(name);
        warnings.accept(
            name
                + " is not created, because a global job would run immediately; run 'swarm compose"
                + " up'");
      } else {
        StackService.Builder stopped = service.toBuilder().clearAfter().clearStartExited();
        stop(stopped.getSpecBuilder());
        result.getSpecBuilder().addServices(stopped);
      }
    }
    return result.build();
  }

  /**
   * Whether {@code compose create} updates a deployed service. That stops a running service, so it
   * happens only if the change would replace its tasks anyway.
   */
  private static boolean needsUpdate(StackPlan.Service service) {
    ServiceSpec before = service.getBefore();
    ServiceSpec after = service.getAfter();
    return isStopped(before)
        || !before.getTask().equals(after.getTask())
        || !before.getEndpoint().equals(after.getEndpoint());
  }

  /**
   * Whether none of the service's tasks runs or will run. {@code tasks} may include other services'
   * tasks.
   */
  public static boolean hasEnded(Service service, List<Task> tasks) {
    List<Task> own =
        tasks.stream().filter(task -> task.getServiceId().equals(service.getId())).toList();
    ServiceSpec spec = service.getSpec();
    boolean awaitsTasks =
        !isStopped(spec)
            && (Schedule.of(spec).isPresent()
                || (own.isEmpty() && (spec.hasGlobal() || StoppedServices.replicas(spec) > 0)));
    return !awaitsTasks
        && own.stream()
            .allMatch(task -> task.getStatus().getState().getNumber() > TaskState.RUNNING_VALUE);
  }

  /** Undoes a stop, or else replaces the tasks. */
  public static void start(ServiceSpec.Builder service) {
    StoppedServices.start(service);
  }

  /**
   * Returns each service's position in the order of starts, by short name. A service follows its
   * dependencies. Omits the services that a cycle blocks.
   */
  public static Map<String, Integer> startOrder(ComposeProject project) {
    YamlValue.Mapping services =
        ComposePathResolver.named(
            project.allServices(),
            (name, service) -> ProjectNormalizer.withDefaults(service, project.whole()));
    Set<String> left = new HashSet<>(services.names());
    Map<String, Integer> order = new HashMap<>();
    for (int position = 0; ; position++) {
      List<String> ready =
          left.stream()
              .filter(name ->
                  Collections.disjoint(left, services.child(name).child("depends_on").names()))
              .toList();
      if (ready.isEmpty()) {
        return order;
      }
      for (String name : ready) {
        left.remove(name);
        order.put(name, position);
      }
    }
  }

  /** Groups items by their services' short names, with dependencies before their users. */
  public static <T> List<List<T>> stages(
      ComposeProject project, List<T> items, Function<T, String> service) {
    Map<String, Integer> order = startOrder(project);
    Map<Integer, List<T>> stages = new TreeMap<>();
    for (T item : items) {
      stages
          .computeIfAbsent(order.getOrDefault(service.apply(item), 0), _ -> new ArrayList<>())
          .add(item);
    }
    return List.copyOf(stages.values());
  }
}
