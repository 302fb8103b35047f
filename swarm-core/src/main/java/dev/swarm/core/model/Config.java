package dev.swarm.core.model;

import com.google.protobuf.ByteString;
import dev.swarm.v1.DataVersion;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.Driver;
import java.util.Map;

/**
 * A Docker config: a small piece of configuration data for tasks.
 *
 * @param object the SwarmKit message; its own ID and meta fields are ignored
 */
public record Config(String id, Meta meta, docker.swarmkit.v1.Config object)
    implements Payload<Config> {
  /** Creates a config that has no ID yet. */
  public static Config of(ConfigSpec spec) {
    return new Config("", Meta.NONE, docker.swarmkit.v1.Config.newBuilder().setSpec(spec).build());
  }

  @Override
  public Annotations annotations() {
    return object.getSpec().getAnnotations();
  }

  @Override
  public Driver templating() {
    return object.getSpec().getTemplating();
  }

  @Override
  public ByteString data() {
    return object.getSpec().getData();
  }

  @Override
  public DataVersion dataVersion() {
    return object.getDataVersion();
  }

  @Override
  public Config withDataVersion(DataVersion version) {
    docker.swarmkit.v1.Config.Builder changed = object.toBuilder().setDataVersion(version);
    changed.getSpecBuilder().getAnnotationsBuilder().setName(VersionNames.of(name(), version));
    return new Config(id, meta, changed.build());
  }

  @Override
  public Config withId(String newId) {
    return new Config(newId, meta, object);
  }

  @Override
  public Config withMeta(Meta newMeta) {
    return new Config(id, newMeta, object);
  }

  @Override
  public Config withLabels(Map<String, String> labels) {
    docker.swarmkit.v1.Config.Builder changed = object.toBuilder();
    changed.getSpecBuilder().getAnnotationsBuilder().clearLabels().putAllLabels(labels);
    return new Config(id, meta, changed.build());
  }
}
