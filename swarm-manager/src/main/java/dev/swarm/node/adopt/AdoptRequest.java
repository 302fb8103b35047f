package dev.swarm.node.adopt;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.worker.api.InvalidRequestException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The options of {@code swarm adopt}.
 *
 * @param from the absolute path of Docker's {@code swarm} directory; empty for the one under the
 *     engine's data root
 * @param unlockKey the unlock key of an autolocked swarm, or an empty string
 * @param grace the longest time for which orchestration stays paused; at most 24 hours
 */
@PublicApi
public record AdoptRequest(Optional<Path> from, String unlockKey, Duration grace) {
  public static final Duration DEFAULT_GRACE = Duration.ofMinutes(5);

  private static final Duration GRACE_MAX = Duration.ofHours(24);

  public AdoptRequest {
    Arguments.notNull("from", from, "unlockKey", unlockKey, "grace", grace);
    if (from.isPresent() && !from.get().isAbsolute()) {
      throw new InvalidRequestException(
          "cannot adopt from %s: the path must be absolute".formatted(from.get()));
    }
    if (grace.isNegative() || grace.compareTo(GRACE_MAX) > 0) {
      throw new InvalidRequestException("the grace period must be between 0 and 24 hours");
    }
  }

  /** A request for the default directory, with the default grace period and no unlock key. */
  public static AdoptRequest defaults() {
    return new AdoptRequest(Optional.empty(), "", DEFAULT_GRACE);
  }

  /** Sets {@code --from}. */
  public AdoptRequest withFrom(Path directory) {
    Arguments.notNull("directory", directory);
    return new AdoptRequest(Optional.of(directory), unlockKey, grace);
  }

  /** Sets the unlock key, {@code SWMKEY-1-…}. */
  public AdoptRequest withUnlockKey(String key) {
    Arguments.notNull("key", key);
    return new AdoptRequest(from, key, grace);
  }

  /** Sets {@code --grace}. */
  public AdoptRequest withGrace(Duration period) {
    Arguments.notNull("period", period);
    return new AdoptRequest(from, unlockKey, period);
  }

  @Override
  public String toString() {
    return "AdoptRequest[from=" + from + ", grace=" + grace + "]";
  }
}
