package dev.swarm.cli.daemon.api.routes.stack;

import dev.swarm.cli.daemon.api.http.QueryFilters;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.json.ProtobufJsonMapping;
import dev.swarm.cli.json.SecretAndConfigJsonMappings;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.CreateConfigRequest;
import docker.swarmkit.v1.GetConfigRequest;
import docker.swarmkit.v1.ListConfigsRequest;
import docker.swarmkit.v1.RemoveConfigRequest;
import docker.swarmkit.v1.UpdateConfigRequest;
import docker.swarmkit.v1.Version;
import java.util.List;
import java.util.Set;

/** Lists, finds, creates, updates and removes swarm configs through the leader's control API. */
public record ConfigOperations(LeaderGrpcClient swarm)
    implements SecretOrConfigOperations<Config, ConfigSpec> {
  @Override
  public String noun() {
    return "config";
  }

  @Override
  public Set<String> filters() {
    return Set.of("names", "name", "id", "label");
  }

  @Override
  public ProtobufJsonMapping shape() {
    return SecretAndConfigJsonMappings.CONFIG;
  }

  @Override
  public ProtobufJsonMapping specShape() {
    return SecretAndConfigJsonMappings.CONFIG_SPEC;
  }

  @Override
  public Class<ConfigSpec> specType() {
    return ConfigSpec.class;
  }

  @Override
  public List<Config> list(QueryFilters filters, boolean omitData) {
    return list(
        ListConfigsRequest.Filters.newBuilder()
            .addAllNames(filters.get("names"))
            .addAllNamePrefixes(filters.get("name"))
            .addAllIdPrefixes(filters.get("id"))
            .putAllLabels(filters.pairs("label")),
        omitData);
  }

  private List<Config> list(ListConfigsRequest.Filters.Builder filters, boolean omitData) {
    return swarm
        .control()
        .listConfigs(
            ListConfigsRequest.newBuilder().setFilters(filters).setOmitData(omitData).build())
        .getConfigsList();
  }

  @Override
  public Config find(String name) {
    return LeaderGrpcClient.findOne(
        "config",
        name,
        () -> get(name),
        () -> list(ListConfigsRequest.Filters.newBuilder().addNames(name), false),
        () -> list(ListConfigsRequest.Filters.newBuilder().addIdPrefixes(name), false));
  }

  private Config get(String id) {
    return swarm
        .control()
        .getConfig(GetConfigRequest.newBuilder().setConfigId(id).build())
        .getConfig();
  }

  @Override
  public String id(Config object) {
    return object.getId();
  }

  @Override
  public String create(ConfigSpec spec) {
    return swarm
        .control()
        .createConfig(CreateConfigRequest.newBuilder().setSpec(spec).build())
        .getConfig()
        .getId();
  }

  @Override
  public void update(String id, Version version, ConfigSpec spec, boolean dockerClient) {
    swarm
        .control()
        .updateConfig(
            UpdateConfigRequest.newBuilder()
                .setConfigId(id)
                .setConfigVersion(version)
                .setDockerClient(dockerClient)
                .setSpec(spec)
                .build());
  }

  @Override
  public List<String> remove(String id) {
    swarm.control().removeConfig(RemoveConfigRequest.newBuilder().setConfigId(id).build());
    return List.of();
  }
}
