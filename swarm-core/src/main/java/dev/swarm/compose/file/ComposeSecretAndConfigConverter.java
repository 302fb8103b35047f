package dev.swarm.compose.file;

import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.core.operation.deploy.StackNamespace;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.FileTarget;
import docker.swarmkit.v1.Privileges;
import docker.swarmkit.v1.RuntimeTarget;
import docker.swarmkit.v1.SecretReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Converts a Compose service's secrets, configs and credential spec to references without IDs. */
record ComposeSecretAndConfigConverter(ComposeProject project, StackNamespace stack) {
  private static final int DEFAULT_MODE = 0444;

  private record Reference(String name, FileTarget file) {}

  List<SecretReference> secrets(Mapping service) {
    return references(service, "secret").stream()
        .sorted(Comparator.comparing(Reference::name))
        .map(each ->
            SecretReference.newBuilder().setSecretName(each.name()).setFile(each.file()).build())
        .toList();
  }

  /** Sorts the references, because a different order would replace every task. */
  void addReferences(Mapping service, ContainerSpec.Builder container) {
    container.addAllSecrets(secrets(service));
    List<ConfigReference.Builder> configs = new ArrayList<>();
    references(service, "config")
        .forEach(each ->
            configs.add(
                ConfigReference.newBuilder().setConfigName(each.name()).setFile(each.file())));
    Mapping credentials = service.child("credential_spec");
    if (credentials.entries().size() > 1) {
      throw credentials
          .position()
          .error("invalid credential spec: only one of config, file and registry can be given");
    }
    for (YamlValue value : credentials.entries().values()) {
      if (value instanceof Scalar given && given.text().isEmpty()) {
        throw given.position().error("cannot be empty");
      }
    }
    Privileges.Builder privileges = container.getPrivilegesBuilder();
    credentials.text("file").ifPresent(file -> privileges.getCredentialSpecBuilder().setFile(file));
    credentials
        .text("registry")
        .ifPresent(key -> privileges.getCredentialSpecBuilder().setRegistry(key));
    credentials
        .scalar("config")
        .map(config -> name(config, "config"))
        .ifPresent(name -> {
          privileges.getCredentialSpecBuilder().setConfig(name);
          configs.add(
              ConfigReference.newBuilder()
                  .setConfigName(name)
                  .setRuntime(RuntimeTarget.getDefaultInstance()));
        });
    configs.sort(Comparator.comparing(ConfigReference.Builder::getConfigName));
    configs.forEach(container::addConfigs);
  }

  private List<Reference> references(Mapping service, String noun) {
    List<Reference> references = new ArrayList<>();
    Set<String> targets = new HashSet<>();
    for (YamlValue item : service.items(noun + "s")) {
      Mapping given = (Mapping) item;
      Scalar source = given.scalar("source").orElseThrow();
      String name = name(source, noun);
      FileTarget file =
          FileTarget.newBuilder()
              .setName(given.text("target").orElse(source.text()))
              .setUid(given.text("uid").orElse("0"))
              .setGid(given.text("gid").orElse("0"))
              .setMode(ComposeValues.fileMode(given).orElse(DEFAULT_MODE))
              .build();
      if (!targets.add(file.getName())) {
        throw given
            .position()
            .error(
                "two %ss have the same target file: %s needs another target".formatted(noun, name));
      }
      references.add(new Reference(name, file));
    }
    return references;
  }

  private String name(Scalar source, String noun) {
    Mapping all = project.tree().child(noun + "s");
    if (!all.entries().containsKey(source.text())) {
      throw source
          .position()
          .error(
              "undefined %1$s \"%2$s\"; declare it under \"%1$ss:\""
                  .formatted(noun, source.text()));
    }
    return project.objectName(stack, noun + "s", source.text());
  }
}
