package dev.swarm.node.client;

import com.google.protobuf.ByteString;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.VersionNames;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.DataKind;
import dev.swarm.worker.api.InvalidRequestException;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import docker.swarmkit.v1.CreateConfigRequest;
import docker.swarmkit.v1.GetConfigRequest;
import docker.swarmkit.v1.ListConfigsRequest;
import docker.swarmkit.v1.RemoveConfigRequest;
import docker.swarmkit.v1.UpdateConfigRequest;
import java.util.List;
import java.util.Map;

/**
 * Creates, reads and removes swarm configs. Unlike secrets, configs are returned with their data.
 */
@PublicApi
public final class Configs extends SwarmObjects<Config> {
  Configs(RetryingManagerConnection retryingManagerConnection) {
    super(retryingManagerConnection, "config", Config.class, Config::getId);
  }

  @Override
  Config fetch(ControlBlockingStub control, String id) {
    return control.getConfig(GetConfigRequest.newBuilder().setConfigId(id).build()).getConfig();
  }

  @Override
  List<Config> fetch(ControlBlockingStub control, List<String> names, Map<String, String> labels) {
    var request = ListConfigsRequest.newBuilder();
    request.getFiltersBuilder().addAllNames(names).putAllLabels(labels);
    return control.listConfigs(request.build()).getConfigsList();
  }

  /**
   * Creates a config. The data must be non-empty and smaller than 1000 KiB.
   *
   * @throws AlreadyExistsException if the name is in use
   */
  public Config create(String name, byte[] data) {
    Arguments.notNull("name", name, "data", data);
    return create(
        ConfigSpec.newBuilder()
            .setAnnotations(Specs.named(name))
            .setData(ByteString.copyFrom(data))
            .build());
  }

  /**
   * Creates a config from a complete spec.
   *
   * @throws AlreadyExistsException if the name is in use
   */
  public Config create(ConfigSpec spec) {
    Arguments.notNull("spec", spec);
    var request = CreateConfigRequest.newBuilder().setSpec(spec).build();
    return createOnce(
        spec.getAnnotations().getName(),
        control -> control.createConfig(request).getConfig(),
        found -> found.getSpec().equals(spec));
  }

  /**
   * Creates a config, or a new version of it if its data differs, as a stack deploy does. Updates
   * no service.
   *
   * @param dryRun whether to only report what would be done
   */
  public ApplyDataResponse apply(ConfigSpec spec, boolean dryRun) {
    Arguments.notNull("spec", spec);
    return new RevisionCalls(connection)
        .apply(ApplyDataRequest.newBuilder().setConfig(spec).setDryRun(dryRun));
  }

  /**
   * Creates a new version of a config under the same name, and updates the services that use it.
   *
   * @param rerunJobs whether to update jobs too, which runs them again
   * @throws NotFoundException if the config does not exist
   */
  public Rotation rotate(String nameOrId, byte[] data, boolean rerunJobs) {
    Arguments.notNull("nameOrId", nameOrId, "data", data);
    String name = VersionNames.original(get(nameOrId).getSpec().getAnnotations().getName());
    return new RevisionCalls(connection).rotate(DataKind.DATA_KIND_CONFIG, name, data, rerunJobs);
  }

  /**
   * Replaces a config's labels.
   *
   * @throws NotFoundException if the config does not exist
   */
  public Config setLabels(String nameOrId, Map<String, String> labels) {
    Arguments.notNull("nameOrId", nameOrId, "labels", labels);
    return updateSpec(
        nameOrId,
        Config::getSpec,
        current -> {
          ConfigSpec.Builder spec = current.getSpec().toBuilder();
          spec.getAnnotationsBuilder().clearLabels().putAllLabels(labels);
          return spec.build();
        },
        (control, current, spec) ->
            control
                .updateConfig(
                    UpdateConfigRequest.newBuilder()
                        .setConfigId(current.getId())
                        .setConfigVersion(current.getMeta().getVersion())
                        .setSpec(spec)
                        .build())
                .getConfig());
  }

  /**
   * Removes a config, including its superseded versions.
   *
   * @throws NotFoundException if the config does not exist
   * @throws InvalidRequestException if a service uses the config
   */
  public void remove(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    removeOnce(
        nameOrId,
        (control, id) ->
            control.removeConfig(RemoveConfigRequest.newBuilder().setConfigId(id).build()));
  }

  @Override
  List<?> history(Config config) {
    return List.of(config.getMeta().getVersion());
  }
}
