package dev.swarm.core.model;

import dev.swarm.core.spec.TaskPolicy;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.TaskSpec;
import java.util.OptionalLong;

/**
 * The part that all tasks of one version of a service have in common, as one object that they
 * share.
 *
 * @param specVersion the log sequence at which the service got this spec
 * @param service name and labels of the service
 * @param endpoint published ports and addresses, as allocated
 * @param policy the spec, parsed
 * @param jobIteration which run of its job the tasks belong to; absent where the service is no job
 */
public record TaskTemplate(
    ServiceId serviceId,
    long specVersion,
    Annotations service,
    TaskSpec spec,
    Endpoint endpoint,
    TaskPolicy policy,
    OptionalLong jobIteration) {

  public static TaskTemplate of(
      ServiceId serviceId,
      long specVersion,
      Annotations service,
      TaskSpec spec,
      Endpoint endpoint) {
    return new TaskTemplate(
        serviceId,
        specVersion,
        service,
        spec,
        endpoint,
        TaskPolicy.parse(spec, endpoint),
        OptionalLong.empty());
  }

  /** The same for tasks of that run of a job. */
  public TaskTemplate withJobIteration(OptionalLong iteration) {
    return new TaskTemplate(serviceId, specVersion, service, spec, endpoint, policy, iteration);
  }

  /**
   * What is wanted of a task that may run: that it goes on, or as part of a job that it completes.
   */
  public TaskState goal() {
    return jobIteration.isPresent() ? TaskState.COMPLETE : TaskState.RUNNING;
  }

  /**
   * Whether a task of {@code other} would run exactly like one of this, so that none needs
   * replacing. Placement and registry credentials do not affect a running task and are ignored.
   */
  public boolean runsLike(TaskTemplate other) {
    return this == other
        || (jobIteration.equals(other.jobIteration)
            && runtimeSettings(spec).equals(runtimeSettings(other.spec))
            && endpoint.getSpec().equals(other.endpoint.getSpec())
            && endpoint.getPortsList().equals(other.endpoint.getPortsList()));
  }

  /** Whether {@code task} is up to date with this template and needs no replacement. */
  public boolean isCurrent(Task task) {
    return runsLike(task.template()) && !hasNewCredentialsFor(task);
  }

  /** Whether {@code task} has not pulled its image and has other credentials than this template. */
  public boolean hasNewCredentialsFor(Task task) {
    return lacksImage(task) && !registryAuth().equals(task.template().registryAuth());
  }

  /**
   * Whether {@code task} has not begun to pull its image, or was rejected. A pull in progress does
   * not count: the task may become ready while its replacement is being created.
   */
  public static boolean lacksImage(Task task) {
    return task.state().isBefore(TaskState.ASSIGNED) || task.state() == TaskState.REJECTED;
  }

  private String registryAuth() {
    return spec.getContainer().getPullOptions().getRegistryAuth();
  }

  // A change of placement alone restarts nothing: tasks that no longer fit are found by the
  // enforcer.
  private static TaskSpec runtimeSettings(TaskSpec spec) {
    TaskSpec.Builder settings = spec.toBuilder().clearPlacement();
    if (spec.getContainer().hasPullOptions()) {
      settings.getContainerBuilder().clearPullOptions();
    }
    return settings.build();
  }
}
