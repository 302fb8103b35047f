package dev.swarm.core.model;

import dev.swarm.core.api.Privilege;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.core.model.spec.KeptMounts;
import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.model.spec.TaskPolicy;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.TaskSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The configuration shared by all tasks of one service version.
 *
 * @param specVersion the log sequence at which the service got this spec
 * @param service name and labels of the service
 * @param spec the task spec, with the mounts of the anonymous volumes that its replica keeps
 * @param endpoint published ports and addresses, as allocated
 * @param policy the spec, parsed
 * @param jobIteration the job run that the tasks belong to; absent if the service is not a job
 * @param runtimeSpec the settings that {@link #runsLike} compares
 */
public record TaskTemplate(
    ServiceId serviceId,
    long specVersion,
    Annotations service,
    TaskSpec spec,
    Endpoint endpoint,
    TaskPolicy policy,
    OptionalLong jobIteration,
    TaskSpec runtimeSpec) {
  /** Creates a template, deriving {@code runtimeSpec} from {@code spec}. */
  public TaskTemplate(
      ServiceId serviceId,
      long specVersion,
      Annotations service,
      TaskSpec spec,
      Endpoint endpoint,
      TaskPolicy policy,
      OptionalLong jobIteration) {
    this(
        serviceId,
        specVersion,
        service,
        spec,
        endpoint,
        policy,
        jobIteration,
        withContainerOptions(withPlainMounts(runtimeSettings(KeptMounts.remove(spec))), service));
  }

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
        TaskPolicy.parse(spec, endpoint)
            .needing(privileges(spec, service))
            .needingPlugins(ContainerOption.pluginsIn(service.getLabelsMap()))
            .needingPlugins(
                ReadOnlySocket.isSet(service, spec) ? List.of(ReadOnlySocket.PLUGIN) : List.of())
            .needingPlugins(
                ExecLabels.awaitsClient(service) ? List.of(ExecLabels.PLUGIN) : List.of()),
        OptionalLong.empty());
  }

  /** Returns a template of the same service version with another spec, or this one. */
  TaskTemplate withSpec(TaskSpec changed) {
    return changed.equals(spec)
        ? this
        : of(serviceId, specVersion, service, changed, endpoint).withJobIteration(jobIteration);
  }

  /** Returns a copy whose tasks belong to the given run of a job. */
  public TaskTemplate withJobIteration(OptionalLong iteration) {
    return new TaskTemplate(
        serviceId, specVersion, service, spec, endpoint, policy, iteration, runtimeSpec);
  }

  /**
   * Returns the slot number that engines and clients see. They count a job's completions from 0.
   */
  public int slotNumber(Slot slot) {
    return slot instanceof Slot.Replica(int number)
        ? number - (jobIteration.isPresent() ? 1 : 0)
        : 0;
  }

  /** Returns the desired state of a started task: COMPLETE for a job, otherwise RUNNING. */
  public TaskState goal() {
    return jobIteration.isPresent() ? TaskState.COMPLETE : TaskState.RUNNING;
  }

  /**
   * Whether both templates run identical tasks, so that no task needs replacing. Ignores placement
   * and registry credentials.
   */
  public boolean runsLike(TaskTemplate other) {
    // Protobuf messages cache their hash codes, so different specs are rejected in constant time.
    return this == other
        || (jobIteration.equals(other.jobIteration)
            && runtimeSpec.hashCode() == other.runtimeSpec.hashCode()
            && runtimeSpec.equals(other.runtimeSpec)
            && endpoint.getSpec().equals(other.endpoint.getSpec())
            && endpoint.getPortsList().equals(other.endpoint.getPortsList()));
  }

  /** Whether {@code task} is up to date with this template and needs no replacement. */
  public boolean isCurrent(Task task) {
    if (jobIteration.isPresent()) {
      // A scheduled job's run continues through an update.
      return jobIteration.equals(task.template().jobIteration);
    }
    return runsLike(task.template()) && !hasNewCredentialsFor(task);
  }

  /**
   * Whether {@code task} has not pulled its image yet and was created with registry credentials
   * other than this template's.
   */
  public boolean hasNewCredentialsFor(Task task) {
    return lacksImage(task) && !registryAuth().equals(task.template().registryAuth());
  }

  /**
   * Whether {@code task} has not pulled its image: it is unassigned or was rejected. A task that
   * may be pulling is excluded, because it could become ready at any time.
   */
  public static boolean lacksImage(Task task) {
    return task.state().isBefore(TaskState.ASSIGNED) || task.state() == TaskState.REJECTED;
  }

  private String registryAuth() {
    return spec.getContainer().getPullOptions().getRegistryAuth();
  }

  private static Set<Privilege> privileges(TaskSpec spec, Annotations service) {
    return spec.hasContainer() ? ContainerOption.privilegesIn(service.getLabelsMap()) : Set.of();
  }

  /** Adds the service labels that configure the container, so that a change replaces the tasks. */
  private static TaskSpec withContainerOptions(TaskSpec spec, Annotations service) {
    Map<String, String> options =
        new HashMap<>(ContainerOption.replacingTasks(service.getLabelsMap()));
    Sidecar.of(service).ifPresent(sidecar -> options.put(Sidecar.OWNER_LABEL, sidecar.canonical()));
    if (options.isEmpty() || !spec.hasContainer()) {
      return spec;
    }
    TaskSpec.Builder settings = spec.toBuilder();
    // The prefix keeps them apart from container labels with the same keys.
    options.forEach(
        (key, value) -> settings.getContainerBuilder().putLabels("service label " + key, value));
    return settings.build();
  }

  /**
   * Drops mount settings that have no effect. Docker's managers do not store them, so an adopted
   * service lacks them until its stack is deployed again.
   */
  private static TaskSpec withPlainMounts(TaskSpec spec) {
    if (spec.getContainer().getMountsCount() == 0) {
      return spec;
    }
    TaskSpec.Builder settings = spec.toBuilder();
    for (Mount.Builder mount : settings.getContainerBuilder().getMountsBuilderList()) {
      mount.clearConsistency();
      if (mount.getBindOptions().equals(Mount.BindOptions.getDefaultInstance())) {
        mount.clearBindOptions();
      }
    }
    TaskSpec plain = settings.build();
    return plain.equals(spec) ? spec : plain;
  }

  // A placement change alone restarts nothing: tasks that no longer fit their node are moved
  // separately.
  private static TaskSpec runtimeSettings(TaskSpec spec) {
    if (!spec.hasPlacement() && !spec.getContainer().hasPullOptions()) {
      return spec;
    }
    TaskSpec.Builder settings = spec.toBuilder().clearPlacement();
    if (spec.getContainer().hasPullOptions()) {
      settings.getContainerBuilder().clearPullOptions();
    }
    return settings.build();
  }
}
