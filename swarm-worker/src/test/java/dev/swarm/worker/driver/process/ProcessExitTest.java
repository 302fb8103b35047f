package dev.swarm.worker.driver.process;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ProcessExitTest {
  @Test
  void exitIsNoticedWhileTheCommonPoolIsOccupied() throws Exception {
    Semaphore released = new Semaphore(0);
    int threads = Runtime.getRuntime().availableProcessors() + 16;
    for (int i = 0; i < threads; i++) {
      ForkJoinPool.commonPool().execute(released::acquireUninterruptibly);
    }
    try {
      var process = new ProcessIdentity(new ProcessBuilder("sleep", "0.2").start().pid(), "");
      assertTrue(
          assertTimeoutPreemptively(
              Duration.ofSeconds(30), () -> process.awaitExit(Duration.ofHours(1))));
    } finally {
      released.release(threads);
    }
  }
}
