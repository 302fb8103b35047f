package dev.swarm.compose;

import dev.swarm.core.spec.ProjectLabels;
import dev.swarm.core.spec.ServiceMode;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;

/** Stops and starts a project's service by editing its spec, which the next deploy undoes too. */
public final class ProjectStops {
  /** A global service has no number of replicas. */
  private static final String NO_NODE = "node.id==stopped";

  private ProjectStops() {}

  public static boolean isStopped(ServiceSpec service) {
    return service.getAnnotations().containsLabels(ProjectLabels.STOPPED);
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
    String replicas = service.getAnnotations().getLabelsOrDefault(ProjectLabels.STOPPED, "");
    service.getAnnotationsBuilder().removeLabels(ProjectLabels.STOPPED);
    if (!replicas.matches("\\d{1,9}")) {
      service.getTaskBuilder().setForceUpdate(service.getTask().getForceUpdate() + 1);
    } else if (service.hasGlobal()) {
      List<String> rest = new ArrayList<>(service.getTask().getPlacement().getConstraintsList());
      rest.remove(NO_NODE);
      service.getTaskBuilder().getPlacementBuilder().clearConstraints().addAllConstraints(rest);
    } else {
      service.getReplicatedBuilder().setReplicas(Long.parseLong(replicas));
    }
  }
}
