package dev.swarm.core.model;

import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.spec.ImagePrunePolicy;
import dev.swarm.core.model.spec.RescheduleDelay;
import java.util.Optional;

/**
 * The cluster object: its spec, certificate authority, join tokens and keys.
 *
 * @param object the SwarmKit message; its own ID and meta fields are ignored
 */
public record Cluster(String id, Meta meta, docker.swarmkit.v1.Cluster object) {
  public String name() {
    return object.getSpec().getAnnotations().getName();
  }

  /**
   * Whether orchestration is paused after a restore from backup. No task is started, stopped or
   * moved until the operator resumes it.
   */
  public boolean holdsStill() {
    return object.getHoldsStill();
  }

  /**
   * Returns the version of the data format that the cluster's managers write to the Raft log; see
   * {@link FeatureLevel}.
   */
  public int featureLevel() {
    return FeatureLevel.said(object.getFeatureLevel());
  }

  /** Returns the swarm's default for {@code --reschedule-after}, if the operator has set one. */
  public Optional<RescheduleDelay> rescheduleDelay() {
    return RescheduleDelay.configured(object.getSpec().getAnnotations());
  }

  /** Returns when unused images are removed automatically. */
  public ImagePrunePolicy imagePrunePolicy() {
    return ImagePrunePolicy.of(object.getSpec().getAnnotations());
  }

  /** Returns the swarm's {@code --data-path-encryption}; empty if it was never set. */
  public Optional<DataPathEncryption> dataPathEncryption() {
    return ClusterFeature.DATA_PATH_ENCRYPTION.isIn(featureLevel())
        ? DataPathEncryption.of(object.getSpec())
        : Optional.empty();
  }

  /** Whether all overlay networks are encrypted. */
  public boolean encryptsDataPath() {
    return dataPathEncryption().equals(Optional.of(DataPathEncryption.ON));
  }

  public Cluster withMeta(Meta newMeta) {
    return new Cluster(id, newMeta, object);
  }

  public Cluster withObject(docker.swarmkit.v1.Cluster newObject) {
    return new Cluster(id, meta, newObject);
  }
}
