package dev.swarm.core.model.spec;

import docker.swarmkit.v1.ServiceSpec;

/**
 * The {@code --system} setting: a global service that also runs on paused and drained nodes, is
 * placed before other services, and is protected from removal.
 */
public final class SystemService {
  /** The service label, with the value {@code true} or {@code false}. */
  public static final String LABEL = "dev.swarm.system";

  private SystemService() {}

  /** Whether the spec describes a system service. The label is ignored in other modes. */
  public static boolean isSet(ServiceSpec spec) {
    return spec.hasGlobal() && spec.getAnnotations().getLabelsOrDefault(LABEL, "").equals("true");
  }

  /** Returns the error message for a removal that was not forced. */
  public static String removalRefusal(String service) {
    return ("cannot remove service %1$s: it is a system service; run 'swarm service rm --force"
            + " %1$s', or first remove its label %2$s")
        .formatted(service, LABEL);
  }
}
