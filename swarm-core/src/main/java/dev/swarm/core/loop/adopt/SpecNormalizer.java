package dev.swarm.core.loop.adopt;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import dev.swarm.core.base.constraint.Constraint;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.Optional;
import java.util.Set;

/**
 * Rewrites Docker's specs into the form that the Engine API here stores for the same JSON. Managers
 * compare specs exactly, so a client that sends an unchanged spec would otherwise replace the
 * tasks.
 */
final class SpecNormalizer {
  /** Docker stores tmpfs options as JSON, even if there are none. */
  private static final Set<String> NO_TMPFS_OPTIONS = Set.of("null", "[]");

  private SpecNormalizer() {}

  @SuppressWarnings("deprecation") // the service-level networks of older clients
  static ServiceSpec service(ServiceSpec spec) {
    ServiceSpec.Builder normal =
        spec.toBuilder().setTask(task(spec.getTask(), spec)).clearNetworks();
    if (spec.hasUpdate()) {
      clearZeroDurations(normal.getUpdateBuilder());
    }
    if (spec.hasRollback()) {
      clearZeroDurations(normal.getRollbackBuilder());
    }
    return normal.build();
  }

  /**
   * Normalizes a task spec of {@code service}. Drops the constraints if they cannot be parsed:
   * Docker accepts unknown constraint keys, so the task history may contain them.
   */
  @SuppressWarnings("deprecation") // the service-level networks of older clients
  static TaskSpec task(TaskSpec task, ServiceSpec service) {
    TaskSpec.Builder normal = task.toBuilder();
    if (task.getNetworksCount() == 0) {
      normal.addAllNetworks(service.getNetworksList());
    }
    if (constraintProblem(task).isPresent()) {
      normal.getPlacementBuilder().clearConstraints();
    }
    if (task.hasContainer()) {
      container(normal.getContainerBuilder());
    }
    return normal.build();
  }

  /** Returns the error message for the first constraint that cannot be parsed. */
  static Optional<String> constraintProblem(TaskSpec task) {
    try {
      Constraint.parseAll(task.getPlacement().getConstraintsList());
      return Optional.empty();
    } catch (Constraint.MalformedConstraintException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private static void container(ContainerSpec.Builder container) {
    if (container.hasHealthcheck()) {
      clearZeroDurations(container.getHealthcheckBuilder());
    }
    for (Mount.Builder mount : container.getMountsBuilderList()) {
      if (NO_TMPFS_OPTIONS.contains(mount.getTmpfsOptions().getOptions())) {
        mount.getTmpfsOptionsBuilder().clearOptions();
      }
    }
  }

  /** Docker stores the unset durations of health checks and update configs as zero. */
  private static void clearZeroDurations(Message.Builder message) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (message.getField(field).equals(Duration.getDefaultInstance())) {
        message.clearField(field);
      }
    }
  }
}
