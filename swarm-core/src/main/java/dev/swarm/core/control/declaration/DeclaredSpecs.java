package dev.swarm.core.control.declaration;

import dev.swarm.core.base.constraint.ApplicationVersion;
import dev.swarm.core.model.spec.SpecDifferences;
import dev.swarm.core.model.spec.TaskFiles;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;

/** Compares a service's spec with its declaration, and words the warning. */
public final class DeclaredSpecs {
  /** The reason for a difference that no declaration has made. */
  public static final String CHANGED = "an operator or another program has changed the service";

  private DeclaredSpecs() {}

  /** Returns the warning for a service that changed while a client waited for its declaration. */
  public static Optional<String> changedDuringWait(ServiceSpec before, ServiceSpec after) {
    return difference(withPlaceholderIds(before), withPlaceholderIds(after))
        .map(what -> warning(before.getAnnotations().getName(), what, CHANGED));
  }

  /** Names the fields that differ, apart from the required version of the application. */
  public static Optional<String> difference(ServiceSpec wanted, ServiceSpec actual) {
    List<String> fields = SpecDifferences.of(withoutVersion(wanted), withoutVersion(actual));
    return fields.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", fields));
  }

  public static String warning(String service, String what, String why) {
    return "service %s differs from its declaration: %s (%s)".formatted(service, what, why);
  }

  /** Secrets and configs get their IDs when the declaration takes effect. */
  public static ServiceSpec withPlaceholderIds(ServiceSpec spec) {
    if (!TaskFiles.any(spec.getTask())) {
      return spec;
    }
    ServiceSpec.Builder filled = spec.toBuilder();
    TaskFiles.editSecrets(filled.getTaskBuilder())
        .forEach(secret -> secret.setSecretId(secret.getSecretName()));
    TaskFiles.editConfigs(filled.getTaskBuilder())
        .forEach(config -> config.setConfigId(config.getConfigName()));
    return filled.build();
  }

  private static ServiceSpec withoutVersion(ServiceSpec spec) {
    return ApplicationVersion.require(spec, ApplicationVersion.NONE);
  }
}
