package dev.swarm.core.model.spec;

import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.ServiceSpecOrBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Records {@code compose stop} in a service's spec. */
public final class StoppedServices {
  /** A global service has no number of replicas. */
  private static final String NO_NODE = "node.id==stopped";

  private StoppedServices() {}

  /** The label alone is not enough, because {@code service scale} leaves it. */
  public static boolean isStopped(ServiceSpec service) {
    return service.getAnnotations().containsLabels(ProjectLabels.STOPPED)
        && (service.hasGlobal()
            ? service.getTask().getPlacement().getConstraintsList().contains(NO_NODE)
            : replicas(service) == 0);
  }

  /** Whether an operator has stopped the service, or scaled it to zero. */
  public static boolean wantsNoTasks(ServiceSpec service) {
    return isStopped(service) || (service.hasReplicated() && replicas(service) == 0);
  }

  public static long replicas(ServiceSpecOrBuilder service) {
    return service.hasReplicatedJob()
        ? service.getReplicatedJob().getTotalCompletions()
        : service.getReplicated().getReplicas();
  }

  /** Like {@link #replicas}, after a start. */
  public static long startedReplicas(ServiceSpec service) {
    ServiceSpec.Builder started = service.toBuilder();
    start(started);
    return replicas(started);
  }

  private static void scale(ServiceSpec.Builder service, long replicas) {
    if (service.hasReplicatedJob()) {
      service.getReplicatedJobBuilder().setTotalCompletions(replicas);
    } else {
      service.getReplicatedBuilder().setReplicas(replicas);
    }
  }

  public static void stop(ServiceSpec.Builder service) {
    if (isStopped(service.build())) {
      return;
    }
    service
        .getAnnotationsBuilder()
        .putLabels(ProjectLabels.STOPPED, Long.toString(replicas(service)));
    if (service.hasGlobal()) {
      service.getTaskBuilder().getPlacementBuilder().addConstraints(NO_NODE);
    } else {
      scale(service, 0);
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
      scale(service, Long.parseLong(replicas));
    }
  }

  /** Returns the spec as its owner wrote it, without the label and the constraint of a stop. */
  public static ServiceSpec withoutStop(ServiceSpec service) {
    ServiceSpec.Builder spec = withoutEarlierStop(service, Optional.empty()).toBuilder();
    spec.getAnnotationsBuilder().removeLabels(ProjectLabels.STOPPED);
    return spec.build();
  }

  /** Returns the spec that a rollback restores. A past stop is not part of a service's version. */
  public static ServiceSpec withoutEarlierStop(ServiceSpec earlier, Optional<ServiceSpec> live) {
    if (!isStopped(earlier) || (live.isPresent() && isStopped(live.get()))) {
      return earlier;
    }
    ServiceSpec.Builder spec = earlier.toBuilder();
    start(spec);
    return spec.build();
  }
}
