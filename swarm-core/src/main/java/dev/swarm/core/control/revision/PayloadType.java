package dev.swarm.core.control.revision;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.secret.ConfigControl;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Indexes;
import dev.swarm.core.store.Lookups;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.DataVersion;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.CreateConfigRequest;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Reads and changes secrets or configs, and the references to them, through one interface. */
enum PayloadType {
  SECRET,
  CONFIG;

  /** A service's reference to one version of a secret or config. */
  record Reference(String id, String name) {
    static Reference to(Payload<?> version) {
      return new Reference(version.id(), version.originalName());
    }
  }

  static Optional<PayloadType> of(DataKind kind) {
    return Arrays.stream(values()).filter(type -> type.kind() == kind).findFirst();
  }

  DataKind kind() {
    return this == SECRET ? DataKind.DATA_KIND_SECRET : DataKind.DATA_KIND_CONFIG;
  }

  String noun() {
    return name().toLowerCase(Locale.ROOT);
  }

  private Table<String, ? extends Payload<?>> table(Snapshot snapshot) {
    return this == SECRET ? snapshot.secrets() : snapshot.configs();
  }

  Stream<Payload<?>> ofStack(Snapshot snapshot, String stack) {
    return table(snapshot).in(Indexes.PAYLOADS_BY_STACK, stack).map(object -> object);
  }

  /** Returns the versions with an original name, which may differ in case. */
  private Stream<Payload<?>> similar(Snapshot snapshot, String name) {
    return Lookups.versions(table(snapshot), name).map(object -> object);
  }

  Optional<Payload<?>> find(Snapshot snapshot, String id) {
    return Optional.ofNullable(table(snapshot).get(id));
  }

  /** Returns the version that has the original name. */
  Optional<Payload<?>> current(Snapshot snapshot, String name) {
    return similar(snapshot, name)
        .filter(object -> object.name().equals(name) && !object.dataVersion().getSuperseded())
        .findAny();
  }

  /** Returns all versions with an original name, lowest number first. */
  List<Payload<?>> versions(Snapshot snapshot, String name) {
    return similar(snapshot, name)
        .filter(object -> object.originalName().equals(name))
        .sorted(Comparator.comparingInt(Payload::versionNumber))
        .toList();
  }

  List<Reference> references(TaskSpec task) {

    return this == SECRET
        ? TaskFiles.secrets(task).stream()
            .map(secret -> new Reference(secret.getSecretId(), secret.getSecretName()))
            .toList()
        : TaskFiles.configs(task).stream()
            .map(config -> new Reference(config.getConfigId(), config.getConfigName()))
            .toList();
  }

  /** Returns the spec with each reference replaced. Targets, owners and modes stay the same. */
  ServiceSpec withReferences(ServiceSpec spec, UnaryOperator<Reference> replacement) {
    List<Reference> before = references(spec.getTask());
    List<Reference> after = before.stream().map(replacement).toList();
    if (after.equals(before)) {
      return spec;
    }
    ServiceSpec.Builder changed = spec.toBuilder();
    TaskSpec.Builder task = changed.getTaskBuilder();
    String credentialSpec = task.getContainer().getPrivileges().getCredentialSpec().getConfig();
    for (int i = 0; i < after.size(); i++) {
      Reference next = after.get(i);
      if (this == SECRET) {
        SecretReference.Builder secret = TaskFiles.editSecrets(task).get(i);
        secret.setSecretId(next.id()).setSecretName(next.name());
      } else {
        ConfigReference.Builder config = TaskFiles.editConfigs(task).get(i);
        config.setConfigId(next.id()).setConfigName(next.name());
        if (task.hasContainer() && credentialSpec.equals(before.get(i).id())) {
          task.getContainerBuilder()
              .getPrivilegesBuilder()
              .getCredentialSpecBuilder()
              .setConfig(next.id());
        }
      }
    }
    return changed.build();
  }

  Change setVersion(Payload<?> object, DataVersion.Builder version) {
    return new Change.SetDataVersion(kind(), object.id(), version.build());
  }

  Change remove(Payload<?> object) {
    return this == SECRET
        ? new Change.RemoveSecret(object.id())
        : new Change.RemoveConfig(object.id());
  }

  /** Returns the request that validates and creates an object with the spec of {@code asked}. */
  static Decision<?> create(Payload<?> asked) {
    return switch (asked) {
      case Secret secret ->
          SecretControl.create(
              CreateSecretRequest.newBuilder().setSpec(secret.object().getSpec()).build());
      case Config config ->
          ConfigControl.create(
              CreateConfigRequest.newBuilder().setSpec(config.object().getSpec()).build());
    };
  }

  static Change relabel(Payload<?> object, Map<String, String> labels) {
    return switch (object) {
      case Secret secret -> new Change.PutSecret(secret.withLabels(labels));
      case Config config -> new Change.PutConfig(config.withLabels(labels));
    };
  }

  /** Returns a new object with the spec of {@code object} and other data. */
  static Payload<?> withData(Payload<?> object, ByteString data) {
    return switch (object) {
      case Secret secret -> Secret.of(secret.object().getSpec().toBuilder().setData(data).build());
      case Config config -> Config.of(config.object().getSpec().toBuilder().setData(data).build());
    };
  }
}
