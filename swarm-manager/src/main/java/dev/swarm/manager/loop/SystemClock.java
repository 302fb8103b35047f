package dev.swarm.manager.loop;

import dev.swarm.core.PublicApi;
import dev.swarm.core.port.Clock;
import java.time.Instant;

/**
 * The system clock under its former name.
 *
 * @deprecated use {@link dev.swarm.host.SystemClock}
 */
@Deprecated
@PublicApi
public final class SystemClock implements Clock {
  private final Clock clock = new dev.swarm.host.SystemClock();

  @Override
  public Instant now() {
    return clock.now();
  }

  @Override
  public long nanoTime() {
    return clock.nanoTime();
  }
}
