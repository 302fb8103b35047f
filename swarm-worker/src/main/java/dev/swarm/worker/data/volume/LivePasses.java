package dev.swarm.worker.data.volume;

import dev.swarm.core.api.Clock;
import java.io.IOException;
import java.time.Duration;

/** Copies data while its writers run, until a further pass would not shorten their pause. */
final class LivePasses {
  private static final int PASSES_MAX = 4;
  private static final Duration SHORT_PASS = Duration.ofMillis(500);

  interface Pass {
    /** Returns whether the pass has copied much. */
    boolean run() throws IOException;
  }

  private LivePasses() {}

  /**
   * Repeats the pass while it copies much, is not short, and takes at most half as long as the one
   * before.
   */
  static void run(Clock clock, Pass pass) throws IOException {
    long previous = Long.MAX_VALUE;
    for (int passes = 0; passes < PASSES_MAX; passes++) {
      long began = clock.nanoTime();
      boolean copiedMuch = pass.run();
      long took = clock.nanoTime() - began;
      if (!copiedMuch || took < SHORT_PASS.toNanos() || took > previous / 2) {
        return;
      }
      previous = took;
    }
  }
}
