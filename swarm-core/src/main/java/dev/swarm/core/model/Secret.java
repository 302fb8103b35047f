package dev.swarm.core.model;

import com.google.protobuf.ByteString;
import dev.swarm.v1.DataVersion;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.SecretSpec;
import java.util.Map;

/**
 * A Docker secret: confidential data that the managers store. A worker receives it only if one of
 * its tasks uses it.
 *
 * @param object the SwarmKit message; its own ID and meta fields are ignored
 */
public record Secret(String id, Meta meta, docker.swarmkit.v1.Secret object)
    implements Payload<Secret> {
  /** Creates a secret that has no ID yet. */
  public static Secret of(SecretSpec spec) {
    return new Secret("", Meta.NONE, docker.swarmkit.v1.Secret.newBuilder().setSpec(spec).build());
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
  public Driver driver() {
    return object.getSpec().getDriver();
  }

  /** Whether a plugin supplies the value, which is then not stored. */
  public boolean hasDriver() {
    return object.getSpec().hasDriver();
  }

  @Override
  public DataVersion dataVersion() {
    return object.getDataVersion();
  }

  @Override
  public Secret withDataVersion(DataVersion version) {
    docker.swarmkit.v1.Secret.Builder changed = object.toBuilder().setDataVersion(version);
    changed.getSpecBuilder().getAnnotationsBuilder().setName(VersionNames.of(name(), version));
    return new Secret(id, meta, changed.build());
  }

  @Override
  public Secret withId(String newId) {
    return new Secret(newId, meta, object);
  }

  @Override
  public Secret withMeta(Meta newMeta) {
    return new Secret(id, newMeta, object);
  }

  @Override
  public Secret withLabels(Map<String, String> labels) {
    docker.swarmkit.v1.Secret.Builder changed = object.toBuilder();
    changed.getSpecBuilder().getAnnotationsBuilder().clearLabels().putAllLabels(labels);
    return new Secret(id, meta, changed.build());
  }
}
