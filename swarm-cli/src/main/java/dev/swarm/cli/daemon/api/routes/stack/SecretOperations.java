package dev.swarm.cli.daemon.api.routes.stack;

import dev.swarm.cli.daemon.api.http.QueryFilters;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.json.ProtobufJsonMapping;
import dev.swarm.cli.json.SecretAndConfigJsonMappings;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.GetSecretRequest;
import docker.swarmkit.v1.ListSecretsRequest;
import docker.swarmkit.v1.RemoveSecretRequest;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.UpdateSecretRequest;
import docker.swarmkit.v1.Version;
import java.util.List;
import java.util.Set;

/** Lists, finds, creates, updates and removes swarm secrets through the leader's control API. */
public record SecretOperations(LeaderGrpcClient swarm)
    implements SecretOrConfigOperations<Secret, SecretSpec> {
  @Override
  public String noun() {
    return "secret";
  }

  @Override
  public Set<String> filters() {
    return Set.of("names", "name", "id", "label");
  }

  @Override
  public ProtobufJsonMapping shape() {
    return SecretAndConfigJsonMappings.SECRET;
  }

  @Override
  public ProtobufJsonMapping specShape() {
    return SecretAndConfigJsonMappings.SECRET_SPEC;
  }

  @Override
  public Class<SecretSpec> specType() {
    return SecretSpec.class;
  }

  @Override
  public List<Secret> list(QueryFilters filters, boolean omitData) {
    return list(
        ListSecretsRequest.Filters.newBuilder()
            .addAllNames(filters.get("names"))
            .addAllNamePrefixes(filters.get("name"))
            .addAllIdPrefixes(filters.get("id"))
            .putAllLabels(filters.pairs("label")));
  }

  private List<Secret> list(ListSecretsRequest.Filters.Builder filters) {
    return swarm
        .control()
        .listSecrets(ListSecretsRequest.newBuilder().setFilters(filters).build())
        .getSecretsList()
        .stream()
        .map(SecretOperations::withoutData)
        .toList();
  }

  @Override
  public Secret find(String name) {
    return LeaderGrpcClient.findOne(
        "secret",
        name,
        () -> get(name),
        () -> list(ListSecretsRequest.Filters.newBuilder().addNames(name)),
        () -> list(ListSecretsRequest.Filters.newBuilder().addIdPrefixes(name)));
  }

  private Secret get(String id) {
    return withoutData(
        swarm
            .control()
            .getSecret(GetSecretRequest.newBuilder().setSecretId(id).build())
            .getSecret());
  }

  @Override
  public String id(Secret object) {
    return object.getId();
  }

  @Override
  public String create(SecretSpec spec) {
    return swarm
        .control()
        .createSecret(CreateSecretRequest.newBuilder().setSpec(spec).build())
        .getSecret()
        .getId();
  }

  @Override
  public void update(String id, Version version, SecretSpec spec, boolean dockerClient) {
    swarm
        .control()
        .updateSecret(
            UpdateSecretRequest.newBuilder()
                .setSecretId(id)
                .setSecretVersion(version)
                .setDockerClient(dockerClient)
                .setSpec(spec)
                .build());
  }

  @Override
  public List<String> remove(String id) {
    return swarm
        .control()
        .removeSecret(RemoveSecretRequest.newBuilder().setSecretId(id).build())
        .getWarningsList();
  }

  /** Clears the secret's data as defence in depth; managers already omit it. */
  private static Secret withoutData(Secret secret) {
    return secret.toBuilder().setSpec(secret.getSpec().toBuilder().clearData()).build();
  }
}
