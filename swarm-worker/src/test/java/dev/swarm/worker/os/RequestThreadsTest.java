package dev.swarm.worker.os;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.ThreadPool;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestThreadsTest {
  private static final int STREAMS = 300;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void hundredsOfRequestsCanWaitAtTheSameTime(boolean virtual) throws InterruptedException {
    ThreadPool pool = virtual ? RequestThreads.virtual() : RequestThreads.platform("test");
    CountDownLatch begun = new CountDownLatch(STREAMS);
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    LifeCycle.start(pool);
    try {
      for (int i = 0; i < STREAMS; i++) {
        pool.execute(() -> {
          begun.countDown();
          var _ = end.join();
        });
      }
      assertTrue(begun.await(1, TimeUnit.MINUTES));
    } finally {
      end.complete(true);
      LifeCycle.stop(pool);
    }
  }
}
