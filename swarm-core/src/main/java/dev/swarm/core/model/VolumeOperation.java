package dev.swarm.core.model;

import java.util.List;

/**
 * A move of volumes to another node, or an export that stops a volume's tasks.
 *
 * @param volumes the volumes on {@code source}, which move together
 * @param destination {@link NodeId#NONE} for an export, and if a drain found no destination
 * @param attempt increases whenever a leader starts the copy, so that an earlier copy cannot finish
 * @param message why the move failed
 */
public record VolumeOperation(
    String id,
    Meta meta,
    List<String> volumes,
    NodeId source,
    NodeId destination,
    Phase phase,
    int attempt,
    String message) {

  /** How far an operation is. The source has the current copy unless the phase says otherwise. */
  public enum Phase {
    /** The data is copied while the tasks run. */
    COPYING,
    /** No task may use the volumes on the source. */
    FROZEN,
    /** The destination has the current copy, and the tasks start there. */
    STARTING,
    /** The destination has the current copy. */
    DONE,
    FAILED,
    CANCELLED
  }

  public static VolumeOperation of(
      String id, List<String> volumes, NodeId source, NodeId destination, Phase phase) {
    return new VolumeOperation(id, Meta.NONE, volumes, source, destination, phase, 0, "");
  }

  /** Whether the leader is still reading the source. */
  public boolean isTransferring() {
    return phase == Phase.COPYING || phase == Phase.FROZEN;
  }

  public boolean isExport() {
    return destination.isNone() && phase == Phase.FROZEN;
  }

  public boolean isUnsuccessful() {
    return phase == Phase.FAILED || phase == Phase.CANCELLED;
  }

  public boolean hasEnded() {
    return phase == Phase.DONE || isUnsuccessful();
  }

  public VolumeOperation in(Phase next, String why) {
    return new VolumeOperation(id, meta, volumes, source, destination, next, attempt, why);
  }

  public VolumeOperation nextAttempt() {
    return new VolumeOperation(
        id, meta, volumes, source, destination, Phase.COPYING, attempt + 1, "");
  }

  public VolumeOperation withMeta(Meta newMeta) {
    return new VolumeOperation(id, newMeta, volumes, source, destination, phase, attempt, message);
  }
}
