package dev.swarm.core.model;

import dev.swarm.core.PublicApi;

/**
 * The cluster object: its spec, certificate authority, join tokens and keys.
 *
 * @param object the SwarmKit message; its own ID and meta fields are ignored
 */
@PublicApi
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

  public Cluster withMeta(Meta newMeta) {
    return new Cluster(id, newMeta, object);
  }

  public Cluster withObject(docker.swarmkit.v1.Cluster newObject) {
    return new Cluster(id, meta, newObject);
  }
}
