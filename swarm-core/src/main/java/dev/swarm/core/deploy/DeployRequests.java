package dev.swarm.core.deploy;

import com.google.protobuf.Duration;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.plan.Rejection;
import dev.swarm.core.plan.Rejection.RejectedException;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.spec.LeaveVolumes;
import dev.swarm.core.spec.MoveVolumes;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.Annotations;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** Checks a deploy request as a whole, before its objects are validated one by one. */
public final class DeployRequests {
  /** Keeps the list of a deploy's steps within one Raft entry. */
  public static final int OBJECTS_MAX = 2_000;

  public static final int BYTES_MAX = 64 << 20;

  public static final String SHARED_NETWORK_ADVICE =
      "To share a network with Docker Compose's containers, run 'swarm network create --driver"
          + " overlay --attachable NEW', and name it as an external network in each project"
          + " instead. From then on, run 'docker compose up -d' with"
          + " DOCKER_HOST=unix:///var/run/swarm.sock";

  private static final int NAME_LENGTH_MAX = 255;
  private static final Pattern ID = Pattern.compile("[a-zA-Z0-9-]{0,64}");

  private DeployRequests() {}

  /** Whether the managers accept a request of this size. */
  public static boolean fits(DeployRequest request) {
    StackSpec stack = request.getSpec();
    return request.getSerializedSize() <= BYTES_MAX
        && stack.getNetworksCount()
                + stack.getSecretsCount()
                + stack.getConfigsCount()
                + stack.getVolumesCount()
                + stack.getServicesCount()
            <= OBJECTS_MAX;
  }

  public static Rejection tooLarge() {
    return Refuse.invalid(
        "the stack has more than %d objects or %d MiB: split it"
            .formatted(OBJECTS_MAX, BYTES_MAX >> 20));
  }

  /** Returns the request with the stack's labels on all of its objects. */
  static DeployRequest checked(DeployRequest request) throws RejectedException {
    StackNamespace stack;
    try {
      require(request.getStack().length() <= NAME_LENGTH_MAX, "the name of the stack is too long");
      stack = StackNamespace.named(request.getStack());
      var unused = DeployOrder.stages(stack, request.getSpec().getServicesList());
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
   * timeout nor a dependent service waits for a monitor period. Requires feature level 9.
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
