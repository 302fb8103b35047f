package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;

/**
 * {@code --leave-volumes} as a label of a service or a node: the consent that tasks start without
 * their data. It applies to one request and is not stored, so no later request inherits it.
 */
public final class LeaveVolumes {
  public static final String LABEL = "dev.swarm.leave-volumes";

  /** Ends the refusal of a constraint. */
  public static final String REMEDY =
      "To start without the data, use --leave-volumes, or set the service label " + LABEL + "=true";

  public static final String CONFLICT =
      "--move-volumes takes the data along, and --leave-volumes does not: use only one";

  /** Completes the word "cannot" in a client's error, if the managers would store the label. */
  public static final String OPERATION = "leave volumes behind in an update or a deploy";

  private LeaveVolumes() {}

  public static void request(ServiceSpec.Builder spec) {
    spec.getAnnotationsBuilder().putLabels(LABEL, "true");
  }

  public static boolean isRequested(Annotations object) {
    return object.getLabelsOrDefault(LABEL, "").equals("true");
  }

  /**
   * Clients send back a label that Docker's managers or a join have stored, which is no consent.
   */
  public static boolean isAdded(Annotations stored, Annotations requested) {
    return isRequested(requested) && !isRequested(stored);
  }

  /** Returns the spec to store. */
  public static ServiceSpec without(ServiceSpec spec) {
    return isRequested(spec.getAnnotations())
        ? spec.toBuilder().setAnnotations(without(spec.getAnnotations())).build()
        : spec;
  }

  /** Returns the spec to store. */
  public static NodeSpec without(NodeSpec spec) {
    return isRequested(spec.getAnnotations())
        ? spec.toBuilder().setAnnotations(without(spec.getAnnotations())).build()
        : spec;
  }

  private static Annotations without(Annotations object) {
    return object.toBuilder().removeLabels(LABEL).build();
  }
}
