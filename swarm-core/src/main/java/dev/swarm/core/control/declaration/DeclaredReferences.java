package dev.swarm.core.control.declaration;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.VersionNames;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;

/** Converts the references to secrets and configs, which a declaration stores by name. */
final class DeclaredReferences {
  private DeclaredReferences() {}

  /** Removes the IDs that the names imply. Stored, they would undo a later rotation. */
  static ServiceSpec withoutIds(Snapshot state, ServiceSpec spec) {
    if (!TaskFiles.any(spec.getTask())) {
      return spec;
    }
    ServiceSpec.Builder named = spec.toBuilder();
    TaskFiles.editSecrets(named.getTaskBuilder()).stream()
        .filter(secret -> hasName(state.secrets(), secret.getSecretId(), secret.getSecretName()))
        .forEach(SecretReference.Builder::clearSecretId);
    TaskFiles.editConfigs(named.getTaskBuilder()).stream()
        .filter(config -> hasName(state.configs(), config.getConfigId(), config.getConfigName()))
        .forEach(ConfigReference.Builder::clearConfigId);
    return named.build();
  }

  /** A secret or config may have been replaced since the declaration, or the service's removal. */
  static ServiceSpec withIds(Snapshot state, ServiceSpec spec, boolean replaceIds)
      throws RejectedException {
    if (!TaskFiles.any(spec.getTask())) {
      return spec;
    }
    ServiceSpec.Builder resolved = spec.toBuilder();
    for (SecretReference.Builder reference : TaskFiles.editSecrets(resolved.getTaskBuilder())) {
      if (reference.getSecretId().isEmpty() || replaceIds) {
        reference.setSecretId(idOf("secret", state.secrets(), reference.getSecretName()));
      }
    }
    for (ConfigReference.Builder reference : TaskFiles.editConfigs(resolved.getTaskBuilder())) {
      if (reference.getConfigId().isEmpty() || replaceIds) {
        reference.setConfigId(idOf("config", state.configs(), reference.getConfigName()));
      }
    }
    return resolved.build();
  }

  /** Moves the references that {@code declared} has by name to the current versions. */
  static ServiceSpec withCurrentVersions(Snapshot state, ServiceSpec spec, ServiceSpec declared)
      throws RejectedException {
    return withIds(state, byName(spec, declared), false);
  }

  /** Removes the versions from the references that {@code declared} has by name. */
  static ServiceSpec byName(ServiceSpec spec, ServiceSpec declared) {
    if (!TaskFiles.any(spec.getTask())) {
      return spec;
    }
    ServiceSpec.Builder named = spec.toBuilder();
    for (SecretReference.Builder used : TaskFiles.editSecrets(named.getTaskBuilder())) {
      String name = VersionNames.original(used.getSecretName());
      if (TaskFiles.secrets(declared.getTask()).stream()
          .anyMatch(each -> each.getSecretId().isEmpty() && each.getSecretName().equals(name))) {
        used.clearSecretId().setSecretName(name);
      }
    }
    for (ConfigReference.Builder used : TaskFiles.editConfigs(named.getTaskBuilder())) {
      String name = VersionNames.original(used.getConfigName());
      if (TaskFiles.configs(declared.getTask()).stream()
          .anyMatch(each -> each.getConfigId().isEmpty() && each.getConfigName().equals(name))) {
        used.clearConfigId().setConfigName(name);
      }
    }
    return named.build();
  }

  private static boolean hasName(Table<String, ? extends Payload<?>> all, String id, String name) {
    return all.find(id).filter(found -> found.name().equals(name)).isPresent();
  }

  private static String idOf(String kind, Table<String, ? extends Payload<?>> all, String name)
      throws RejectedException {
    return all.stream()
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElseThrow(() -> new RejectedException(Refuse.notFound(kind, name)))
        .id();
  }
}
