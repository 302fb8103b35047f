package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.VolumeAccessMode;
import docker.swarmkit.v1.VolumeSpec;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Builds the spec of a cluster volume; see {@link Specs#clusterVolume}. Each method modifies and
 * returns this builder, which is not thread-safe.
 */
@PublicApi
public final class ClusterVolumeBuilder {
  private final VolumeSpec.Builder spec;

  ClusterVolumeBuilder(VolumeSpec.Builder spec) {
    this.spec = spec;
  }

  /** Sets the minimum size. By default, the driver chooses the size. */
  public ClusterVolumeBuilder requiredBytes(long bytes) {
    return spec(volume -> volume.getCapacityRangeBuilder().setRequiredBytes(bytes));
  }

  /**
   * Names the disk in the storage system, and so takes over an existing disk with that name. By
   * default, {@link ClusterVolumes#create} uses the volume's name, and a deploy chooses a name that
   * is unique to the swarm. A deployer may give only the volume's own name.
   */
  public ClusterVolumeBuilder diskName(String name) {
    Arguments.notNull("name", name);
    return spec(volume -> volume.setDiskName(name));
  }

  /** Sets how many nodes and tasks may use the volume together. The default is one task. */
  public ClusterVolumeBuilder access(
      VolumeAccessMode.Scope scope, VolumeAccessMode.Sharing sharing) {
    Arguments.notNull("scope", scope, "sharing", sharing);
    return spec(volume -> volume.getAccessModeBuilder().setScope(scope).setSharing(sharing));
  }

  /** Puts the volume in a group, from which a mount of {@code group:NAME} takes any volume. */
  public ClusterVolumeBuilder group(String name) {
    Arguments.notNull("name", name);
    return spec(volume -> volume.setGroup(name));
  }

  /**
   * Adds a topology, such as a zone. At least one of the added topologies must reach the volume.
   */
  public ClusterVolumeBuilder topology(Map<String, String> segments) {
    Arguments.notNull("segments", segments);
    return spec(volume ->
        volume
            .getAccessibilityRequirementsBuilder()
            .addRequisiteBuilder()
            .putAllSegments(segments));
  }

  /** Passes the current value of a secret to the driver under {@code key}. */
  public ClusterVolumeBuilder secret(String key, String secretName) {
    Arguments.notNull("key", key, "secretName", secretName);
    return spec(volume -> volume.addSecretsBuilder().setKey(key).setSecret(secretName));
  }

  /** Sets a driver option, like {@code volume create --opt}. */
  public ClusterVolumeBuilder option(String key, String value) {
    Arguments.notNull("key", key, "value", value);
    return spec(volume -> volume.getDriverBuilder().putOptions(key, value));
  }

  /** Sets a label. */
  public ClusterVolumeBuilder label(String key, String value) {
    Arguments.notNull("key", key, "value", value);
    return spec(volume -> volume.getAnnotationsBuilder().putLabels(key, value));
  }

  /** Edits the full protobuf spec. */
  public ClusterVolumeBuilder spec(Consumer<VolumeSpec.Builder> edit) {
    Arguments.notNull("edit", edit);
    edit.accept(spec);
    return this;
  }

  /** Returns the spec. The managers validate it when the volume is created. */
  public VolumeSpec build() {
    return spec.build();
  }
}
