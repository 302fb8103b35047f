package dev.swarm.cli.client.command;

import dev.swarm.cli.terminal.Sleeper;
import java.time.Duration;

/** A fake clock whose sleep advances the time and returns immediately. */
public final class FakeSleeper implements Sleeper {
  private long nanos;

  @Override
  public long nanoTime() {
    return nanos;
  }

  @Override
  public void sleep(Duration duration) {
    nanos += duration.toNanos();
  }
}
