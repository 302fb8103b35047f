package dev.swarm.compose;

import dev.swarm.core.spec.ProjectLabels;
import dev.swarm.core.spec.ServiceMode;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Stops and starts a project's service by editing its spec, which the next deploy undoes too. */
public final class ProjectStops {
  /** A global service has no number of replicas. */
  private static final String NO_NODE = "node.id==stopped";

  private ProjectStops() {}

  /** The label alone is not enough, because {@code service scale} leaves it. */
  public static boolean isStopped(ServiceSpec service) {
    return service.getAnnotations().containsLabels(ProjectLabels.STOPPED)
        && (service.hasGlobal()
            ? service.getTask().getPlacement().getConstraintsList().contains(NO_NODE)
            : service.getReplicated().getReplicas() == 0);
  }

  /** Jobs end by themselves, and every update would run them again. */
  public static boolean canStop(ServiceSpec service) {
    return !ServiceMode.parse(service).isJob();
  }

  public static void stop(ServiceSpec.Builder service) {
    if (isStopped(service.build())) {
      return;
    }
    service
        .getAnnotationsBuilder()
        .putLabels(ProjectLabels.STOPPED, Long.toString(service.getReplicated().getReplicas()));
    if (service.hasGlobal()) {
      service.getTaskBuilder().getPlacementBuilder().addConstraints(NO_NODE);
    } else {
      service.getReplicatedBuilder().setReplicas(0);
    }
  }

  /** Undoes a stop, or else replaces the tasks. */
  public static void start(ServiceSpec.Builder service) {
    boolean stopped = isStopped(service.build());
    String replicas = service.getAnnotations().getLabelsOrDefault(ProjectLabels.STOPPED, "");
    service.getAnnotationsBuilder().removeLabels(ProjectLabels.STOPPED);
    if (!stopped || !replicas.matches("\\d{1,9}")) {
      service.getTaskBuilder().setForceUpdate(service.getTask().getForceUpdate() + 1);
    } else if (service.hasGlobal()) {
      List<String> rest = new ArrayList<>(service.getTask().getPlacement().getConstraintsList());
      rest.remove(NO_NODE);
      service.getTaskBuilder().getPlacementBuilder().clearConstraints().addAllConstraints(rest);
    } else {
      service.getReplicatedBuilder().setReplicas(Long.parseLong(replicas));
    }
  }

  /**
   * Returns each service's position in the order of starts, by short name. A service follows its
   * dependencies. Omits the services that a cycle blocks.
   */
  public static Map<String, Integer> startOrder(ComposeFile file) {
    YamlValue.Mapping services = file.contents().allServices();
    Set<String> left = new HashSet<>(services.names());
    Map<String, Integer> order = new HashMap<>();
    for (int position = 0; ; position++) {
      List<String> ready =
          left.stream()
              .filter(
                  name ->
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
}
