package dev.swarm.core.control.service;

import dev.swarm.core.model.Payload;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.stream.Stream;

/** Finds the versions of secrets and configs that a spec uses. */
public final class PayloadVersions {
  private PayloadVersions() {}

  /** Returns the IDs of the current versions that an update replaces with earlier ones. */
  static List<String> givenUp(Snapshot state, ServiceSpec before, ServiceSpec after) {
    List<Payload<?>> next = usedBy(state, after);
    return usedBy(state, before).stream()
        .filter(value -> !value.dataVersion().getSuperseded() && !next.contains(value))
        .filter(value -> next.stream().anyMatch(version -> isSameObject(version, value)))
        .map(Payload::id)
        .toList();
  }

  static boolean isCurrent(Snapshot state, String id) {
    return Stream.<Payload<?>>concat(
            state.secrets().find(id).stream(), state.configs().find(id).stream())
        .anyMatch(value -> !value.dataVersion().getSuperseded());
  }

  public static List<Payload<?>> usedBy(Snapshot state, ServiceSpec spec) {
    return Stream.<Payload<?>>concat(
            TaskFiles.secrets(spec.getTask()).stream()
                .map(SecretReference::getSecretId)
                .flatMap(id -> state.secrets().find(id).stream()),
            TaskFiles.configs(spec.getTask()).stream()
                .map(ConfigReference::getConfigId)
                .flatMap(id -> state.configs().find(id).stream()))
        .distinct()
        .toList();
  }

  public static boolean isSameObject(Payload<?> one, Payload<?> other) {
    return one.getClass() == other.getClass() && one.originalName().equals(other.originalName());
  }
}
