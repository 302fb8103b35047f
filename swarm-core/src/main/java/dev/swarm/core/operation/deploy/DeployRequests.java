package dev.swarm.core.operation.deploy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.secret.ConfigControl;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.MoveVolumes;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.SecretSpec;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** Checks a deploy request as a whole, before its objects are validated one by one. */
public final class DeployRequests {
  /**
   * The most objects in a deploy that the managers run, so that its steps fit in one Raft entry.
   */
  public static final int OBJECTS_MAX = 2_000;

  /**
   * The most objects in a plan. For a stack with more than {@link #OBJECTS_MAX}, the managers only
   * plan, and the client runs the deploy.
   */
  public static final int PLANNED_OBJECTS_MAX = 10_000;

  public static final int BYTES_MAX = 64 << 20;

  public static final String SHARED_NETWORK_ADVICE =
      "To share a network with Docker Compose's containers, run 'swarm network create --driver"
          + " overlay --attachable NEW', and name it as an external network in each project"
          + " instead. From then on, run 'docker compose up -d' with"
          + " DOCKER_HOST=unix:///var/run/swarm.sock";

  private static final int NAME_LENGTH_MAX = 255;
  private static final Pattern ID = Pattern.compile("[a-zA-Z0-9-]{0,64}");

  private DeployRequests() {}

  /** Whether the managers can deploy a request of this size. */
  public static boolean fits(DeployRequest request) {
    return fits(request, OBJECTS_MAX);
  }

  private static boolean fits(DeployRequest request, int objectsMax) {
    return request.getSerializedSize() <= BYTES_MAX && objects(request.getSpec()) <= objectsMax;
  }

  public static int objects(StackSpec stack) {
    return stack.getNetworksCount()
        + stack.getSecretsCount()
        + stack.getConfigsCount()
        + stack.getVolumesCount()
        + stack.getServicesCount();
  }

  /** Whether the managers can plan a request of this size. */
  public static boolean fitsPlan(DeployRequest request) {
    return fits(request, PLANNED_OBJECTS_MAX);
  }

  public static Rejection tooLarge() {
    return tooLarge(OBJECTS_MAX);
  }

  private static Rejection tooLarge(int objectsMax) {
    return Refuse.invalid(
        "the stack has more than %d objects or %d MiB: split it"
            .formatted(objectsMax, BYTES_MAX >> 20));
  }

  static void requireDeployable(DeployRequest request) throws RejectedException {
    if (!fits(request)) {
      throw new RejectedException(tooLarge());
    }
  }

  static void requirePlannable(DeployRequest request) throws RejectedException {
    if (!fitsPlan(request)) {
      throw new RejectedException(tooLarge(PLANNED_OBJECTS_MAX));
    }
  }

  /**
   * Returns the request whose plan validates a stack that a client deploys. If the stack has too
   * many bytes, a placeholder replaces the data of each secret and config that has a valid size.
   *
   * @throws RejectedException if the stack is still too large for a plan
   */
  public static DeployRequest forValidation(DeployRequest request) throws RejectedException {
    DeployRequest.Builder trial = request.toBuilder().clearInspect();
    if (request.getSerializedSize() > BYTES_MAX) {
      for (SecretSpec.Builder secret : trial.getSpecBuilder().getSecretsBuilderList()) {
        secret.setData(shortened(secret.getData(), SecretControl.DATA_BYTES_LIMIT));
      }
      for (ConfigSpec.Builder config : trial.getSpecBuilder().getConfigsBuilderList()) {
        config.setData(shortened(config.getData(), ConfigControl.DATA_BYTES_LIMIT));
      }
    }
    DeployRequest result = trial.build();
    requirePlannable(result);
    return result;
  }

  private static ByteString shortened(ByteString data, int bytesLimit) {
    return data.isEmpty() || data.size() >= bytesLimit ? data : ByteString.copyFromUtf8("-");
  }

  /** Returns the request with the stack's labels on all of its objects. */
  static DeployRequest checked(DeployRequest request) throws RejectedException {
    StackNamespace stack;
    try {
      require(request.getStack().length() <= NAME_LENGTH_MAX, "the name of the stack is too long");
      stack = StackNamespace.named(request.getStack()).withServicesOf(request.getSpec());
      var _ = DeployOrder.stages(stack, request.getSpec().getServicesList());
    } catch (IllegalArgumentException e) {
      throw new RejectedException(Refuse.invalid(String.valueOf(e.getMessage())));
    }
    require(
        ID.matcher(request.getId()).matches(),
        "the ID of a deploy must have at most 64 letters, digits and dashes");
    checkTimeout(request.getTimeout());
    require(!request.getMoveVolumes() || !request.getLeaveVolumes(), LeaveVolumes.CONFLICT);
    DeployRequest.Builder labelled = request.toBuilder();
    StackSpec.Builder spec = labelled.getSpecBuilder();
    spec.getNetworksBuilderList()
        .forEach(
            each -> each.getAnnotationsBuilder().putLabels(StackNamespace.LABEL, stack.name()));
    spec.getSecretsBuilderList()
        .forEach(
            each -> each.getAnnotationsBuilder().putLabels(StackNamespace.LABEL, stack.name()));
    spec.getConfigsBuilderList()
        .forEach(
            each -> each.getAnnotationsBuilder().putLabels(StackNamespace.LABEL, stack.name()));
    spec.getVolumesBuilderList()
        .forEach(
            each -> each.getAnnotationsBuilder().putLabels(StackNamespace.LABEL, stack.name()));
    Set<String> names = new HashSet<>();
    for (StackService.Builder service : spec.getServicesBuilderList()) {
      if (request.getMoveVolumes()) {
        MoveVolumes.request(service.getSpecBuilder());
      }
      if (request.getLeaveVolumes()
          && service.getSpec().getTask().getPlacement().getConstraintsCount() > 0) {
        LeaveVolumes.request(service.getSpecBuilder());
      }
      String image = service.getSpec().getTask().getContainer().getImage();
      Annotations.Builder annotations = service.getSpecBuilder().getAnnotationsBuilder();
      require(
          names.add(annotations.getName()),
          "the stack has two services named " + annotations.getName());
      annotations
          .putLabels(StackNamespace.LABEL, stack.name())
          .putLabels(StackNamespace.IMAGE_LABEL, image);
    }
    return labelled.build();
  }

  static void checkTimeout(Duration timeout) throws RejectedException {
    require(
        Durations.isValid(timeout) && timeout.getSeconds() >= 0 && timeout.getNanos() >= 0,
        "the timeout must not be negative");
  }

  private static void require(boolean condition, String message) throws RejectedException {
    if (!condition) {
      throw new RejectedException(Refuse.invalid(message));
    }
  }

  /**
   * Returns the request of a client that waits only until the services are healthy. Neither the
   * timeout nor a dependent service waits for a monitor period.
   */
  public static DeployRequest untilHealthy(DeployRequest request) {
    DeployRequest.Builder result = request.toBuilder().setTimeoutUntilHealthy(true);
    result.getSpecBuilder().getServicesBuilderList().stream()
        .flatMap(service -> service.getAfterBuilderList().stream())
        .filter(after -> after.getGoal() == Goal.CONVERGED)
        .forEach(after -> after.setGoal(Goal.HEALTHY));
    return result.build();
  }
}
