package dev.swarm.cli.sim;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Simulates CPU starvation: a process runs only in short bursts, and the gaps between them grow.
 */
final class CpuStarvationInjector {
  private static final Duration BURST = Duration.ofMillis(400);
  private static final int STALLS = 8;

  /** These first stalls are shorter than the heartbeat timeout; later ones exceed it. */
  private static final int MILD_STALLS = 3;

  /** All stalls are over after this time. */
  static final Duration LENGTH_MAX = Duration.ofSeconds(40);

  private CpuStarvationInjector() {}

  static void begin(Simulation simulation, SimRandom simRandom, Consumer<Duration> stall) {
    Duration at = Duration.ZERO;
    for (int i = 0; i < STALLS; i++) {
      Duration length =
          i < MILD_STALLS ? simRandom.millis(1300, 1900) : simRandom.millis(3000, 5000);
      simulation.time().after(at, () -> stall.accept(length));
      at = at.plus(length).plus(BURST);
    }
  }
}
