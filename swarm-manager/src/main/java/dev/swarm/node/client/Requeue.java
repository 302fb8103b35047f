package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import java.time.Duration;
import java.util.Optional;

/** When a {@link Reconciler} runs again for a key whose object does not change. */
@PublicApi
public final class Requeue {
  /** Only after a change. */
  public static final Requeue NEVER = new Requeue(Optional.empty());

  final Optional<Duration> delay;

  private Requeue(Optional<Duration> delay) {
    this.delay = delay;
  }

  /** After this delay at the latest. */
  public static Requeue after(Duration delay) {
    Arguments.notNull("delay", delay);
    return new Requeue(Optional.of(delay.isNegative() ? Duration.ZERO : delay));
  }
}
