package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import java.util.Set;

/** {@code --multiple-writers}: the consent that several tasks of a service write the same data. */
public final class MultipleWriters {
  public static final String LABEL = "dev.swarm.multiple-writers";

  public static final String REFUSAL =
      "--multiple-writers (the label " + LABEL + ") must be true or false";

  /** Ends a message about a second writer. */
  public static final String REMEDY =
      "If the application supports several writers, use --multiple-writers, or set the service"
          + " label "
          + LABEL
          + "=true";

  private MultipleWriters() {}

  public static boolean areAllowed(Annotations service) {
    return service.getLabelsOrDefault(LABEL, "").equals("true");
  }

  public static boolean isValid(Annotations service) {
    return Set.of("true", "false").contains(service.getLabelsOrDefault(LABEL, "false"));
  }
}
