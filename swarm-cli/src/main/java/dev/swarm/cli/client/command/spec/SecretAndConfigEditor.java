package dev.swarm.cli.client.command.spec;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.spec.SecretAndConfigReferenceParser.Reference;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Privileges.CredentialSpec;
import docker.swarmkit.v1.RuntimeTarget;
import docker.swarmkit.v1.SecretReference;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Applies the secret, config and credential spec flags to a task spec. */
final class SecretAndConfigEditor {
  private SecretAndConfigEditor() {}

  static List<SecretReference> secrets(
      ParsedFlags flags, List<SecretReference> old, ObjectIdResolver resolver) throws IOException {
    ListFlag flag = new ListFlag(flags, "secret");
    List<Reference> added =
        flag.added(text -> SecretAndConfigReferenceParser.parse("secret", text));
    Map<String, String> ids = added.isEmpty() ? Map.of() : resolver.secretIds(names(added, ""));
    check("secret", added);
    List<SecretReference> secrets = new ArrayList<>(old);
    secrets.removeIf(secret -> flag.removed().contains(secret.getSecretName()));
    for (Reference each : added) {
      secrets.add(
          SecretReference.newBuilder()
              .setSecretName(each.name())
              .setSecretId(id("secret", each.name(), ids))
              .setFile(each.file())
              .build());
    }
    return secrets;
  }

  static void configs(ParsedFlags flags, ContainerSpec.Builder container, ObjectIdResolver resolver)
      throws IOException {
    ListFlag flag = new ListFlag(flags, "config");
    List<Reference> added =
        flag.added(text -> SecretAndConfigReferenceParser.parse("config", text));
    var credential = flags.value("credential-spec", FlagValueParsers::credentialSpec);
    String runtime = credential.map(CredentialSpec.Builder::getConfig).orElse("");
    List<String> names = names(added, runtime);
    Map<String, String> ids = names.isEmpty() ? Map.of() : resolver.configIds(names);
    check("config", added);
    List<ConfigReference> configs = new ArrayList<>(container.getConfigsList());
    configs.removeIf(
        c -> c.hasRuntime() ? credential.isPresent() : flag.removed().contains(c.getConfigName()));
    container.clearConfigs().addAllConfigs(configs);
    for (Reference each : added) {
      container
          .addConfigsBuilder()
          .setConfigName(each.name())
          .setConfigId(id("config", each.name(), ids))
          .setFile(each.file());
    }
    if (!runtime.isEmpty()) {
      // The config that holds a Windows credential spec is not mounted as a file.
      String id = id("config", runtime, ids);
      container
          .addConfigsBuilder()
          .setConfigName(runtime)
          .setConfigId(id)
          .setRuntime(RuntimeTarget.getDefaultInstance());
      credential.orElseThrow().setConfig(id);
    }
    if (!flags.text("credential-spec").isEmpty()) {
      container.getPrivilegesBuilder().setCredentialSpec(credential.orElseThrow());
    } else if (credential.isPresent() && container.hasPrivileges()) {
      container.getPrivilegesBuilder().clearCredentialSpec();
    }
  }

  private static List<String> names(List<Reference> references, String more) {
    return Stream.concat(references.stream().map(Reference::name), Stream.of(more))
        .filter(name -> !name.isEmpty())
        .distinct()
        .toList();
  }

  private static void check(String kind, List<Reference> references) {
    Set<String> targets = new HashSet<>();
    for (Reference each : references) {
      if (!targets.add(each.file().getName())) {
        throw UsageError.conflict(
            "two %ss have the same target: %s needs another target".formatted(kind, each.name()));
      }
    }
  }

  private static String id(String kind, String name, Map<String, String> ids) {
    String id = ids.get(name);
    if (id == null) {
      throw UsageError.conflict(kind + " not found: " + name);
    }
    return id;
  }
}
