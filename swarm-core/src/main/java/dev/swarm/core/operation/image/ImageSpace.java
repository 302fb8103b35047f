package dev.swarm.core.operation.image;

import dev.swarm.core.model.spec.ImagePrunePolicy;
import dev.swarm.core.store.Snapshot;
import java.util.Optional;

/**
 * A manager's disk space for pushed images, which share a filesystem with the Raft log.
 *
 * @param usedBytes by pushed images, including unfinished pushes
 * @param freeBytes on the filesystem
 * @param totalBytes of the filesystem
 */
public record ImageSpace(long usedBytes, long freeBytes, long totalBytes) {
  private static final long RESERVE_MIN = 1L << 30;
  private static final long RESERVE_MAX = 10L << 30;

  /** Returns why the manager must not store {@code bytes} more. */
  public Optional<String> refusal(Snapshot state, long bytes) {
    long limit =
        state
            .cluster()
            .flatMap(swarm -> ImagePrunePolicy.pushLimit(swarm.object().getSpec().getAnnotations()))
            .orElse(Long.MAX_VALUE);
    if (bytes > limit - usedBytes) {
      return Optional.of(
          "pushed images would exceed their limit of %d MiB: remove some with 'swarm image rm', or raise the limit with 'swarm update --image-push-limit'"
              .formatted(limit >> 20));
    }
    long reserve = Math.clamp(totalBytes / 10, RESERVE_MIN, RESERVE_MAX);
    return bytes <= freeBytes - reserve
        ? Optional.empty()
        : Optional.of(
            "its disk must keep %d MiB free for the Raft log: free some space, or remove pushed images with 'swarm image rm'"
                .formatted(reserve >> 20));
  }
}
