package dev.swarm.core.model.spec;

import docker.swarmkit.v1.ServiceSpec;

/**
 * {@code --move-volumes} of an update or a deploy: a service label that applies to one request and
 * is not stored.
 */
public final class MoveVolumes {
  public static final String LABEL = "dev.swarm.move-volumes";

  private MoveVolumes() {}

  public static void request(ServiceSpec.Builder spec) {
    if (Storage.mountsLocal(spec.getTask())) {
      spec.getAnnotationsBuilder().putLabels(LABEL, "true");
    }
  }

  /**
   * Also covers the kept anonymous volumes of an existing service, which its spec does not show.
   */
  public static void requestForUpdate(ServiceSpec.Builder spec) {
    if (Storage.mountsLocal(spec.getTask()) || AnonymousVolumePolicy.appliesTo(spec.build())) {
      spec.getAnnotationsBuilder().putLabels(LABEL, "true");
    }
  }

  public static boolean isRequested(ServiceSpec spec) {
    return spec.getAnnotations().getLabelsOrDefault(LABEL, "").equals("true");
  }

  /** Returns the spec to store. */
  public static ServiceSpec without(ServiceSpec spec) {
    return isRequested(spec)
        ? spec.toBuilder()
            .setAnnotations(spec.getAnnotations().toBuilder().removeLabels(LABEL))
            .build()
        : spec;
  }
}
