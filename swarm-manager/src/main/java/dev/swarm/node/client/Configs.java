package dev.swarm.node.client;

import com.google.protobuf.ByteString;
import dev.swarm.core.PublicApi;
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
    var request = CreateConfigRequest.newBuilder().setSpec(spec).build();
    return createOnce(
        spec.getAnnotations().getName(),
        control -> control.createConfig(request).getConfig(),
        found -> found.getSpec().equals(spec));
  }

  /**
   * Replaces a config's labels. Nothing else in a config can change.
   *
   * @throws NotFoundException if the config does not exist
   */
  public Config setLabels(String nameOrId, Map<String, String> labels) {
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
   * Removes a config.
   *
   * @throws NotFoundException if the config does not exist
   * @throws InvalidRequestException if a service uses the config
   */
  public void remove(String nameOrId) {
    removeOnce(
        nameOrId,
        (control, id) ->
            control.removeConfig(RemoveConfigRequest.newBuilder().setConfigId(id).build()));
  }
}
