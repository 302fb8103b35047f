package dev.swarm.core.control.declaration;

import dev.swarm.core.control.service.PayloadVersions;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import docker.swarmkit.v1.ServiceSpec;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A version of a secret or config that a service uses, although the current one has other data. */
record OutdatedValue(Payload<?> used, Payload<?> current) {
  /** Finds them among the secrets and configs that {@code declared} names without an ID. */
  static List<OutdatedValue> in(Snapshot state, ServiceSpec spec, ServiceSpec declared) {
    Stream<Payload<?>> current =
        Stream.concat(
            TaskFiles.secrets(declared.getTask()).stream()
                .filter(secret -> secret.getSecretId().isEmpty())
                .flatMap(secret -> named(state.secrets(), secret.getSecretName()).stream()),
            TaskFiles.configs(declared.getTask()).stream()
                .filter(config -> config.getConfigId().isEmpty())
                .flatMap(config -> named(state.configs(), config.getConfigName()).stream()));
    List<Payload<?>> used = PayloadVersions.usedBy(state, spec);
    return current
        .distinct()
        .flatMap(value ->
            used.stream()
                .filter(version ->
                    PayloadVersions.isSameObject(version, value) && !hasSameData(version, value))
                .map(version -> new OutdatedValue(version, value)))
        .toList();
  }

  boolean isCurrentIn(Snapshot state, ServiceSpec spec) {
    return PayloadVersions.usedBy(state, spec).contains(current);
  }

  /** Returns the spec with the current version instead of the used one. */
  ServiceSpec replaceIn(ServiceSpec spec) {
    ServiceSpec.Builder next = spec.toBuilder();
    TaskFiles.editSecrets(next.getTaskBuilder()).stream()
        .filter(secret -> secret.getSecretId().equals(used.id()))
        .forEach(secret -> secret.setSecretId(current.id()).setSecretName(current.name()));
    TaskFiles.editConfigs(next.getTaskBuilder()).stream()
        .filter(config -> config.getConfigId().equals(used.id()))
        .forEach(config -> config.setConfigId(current.id()).setConfigName(current.name()));
    return next.build();
  }

  String describe() {
    return "it uses version %d of %s %s instead of version %d"
        .formatted(
            used.versionNumber(),
            current instanceof Secret ? "secret" : "config",
            current.name(),
            current.versionNumber());
  }

  private static Optional<? extends Payload<?>> named(
      Table<String, ? extends Payload<?>> all, String name) {
    return all.stream().filter(each -> each.name().equals(name)).findAny();
  }

  private static boolean hasSameData(Payload<?> one, Payload<?> other) {
    return MessageDigest.isEqual(one.data().toByteArray(), other.data().toByteArray())
        && one.driver().equals(other.driver())
        && one.templating().equals(other.templating());
  }
}
