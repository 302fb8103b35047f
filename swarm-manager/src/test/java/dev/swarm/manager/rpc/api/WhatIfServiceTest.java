package dev.swarm.manager.rpc.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.loop.Backlog;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.Manager;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.WhatIfRequest;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class WhatIfServiceTest {
  private static final WhatIfRequest REQUEST = WhatIfRequest.newBuilder().setLoseAny(true).build();

  private final BlockingQueue<Runnable> queued = new LinkedBlockingQueue<>();
  private final BlockingQueue<Status.Code> results = new LinkedBlockingQueue<>();

  @Test
  void ninthConcurrentRequestIsRejectedUntilOthersFinish() throws InterruptedException {
    try (Manager manager = Manager.inMemory()) {
      manager.ready().toCompletableFuture().join();
      WhatIfService service =
          new WhatIfService(
              () -> manager.requests().read().thenApply(Backlog::unknown),
              id -> Optional.empty(),
              new SystemClock(),
              queued::add);

      for (int i = 0; i < 9; i++) {
        service.predict(REQUEST, new Recorder());
      }
      assertEquals(Status.Code.UNAVAILABLE, results.take());

      queued.take().run();
      service.predict(REQUEST, new Recorder());
      List<Status.Code> codes = new ArrayList<>(List.of(results.take()));
      for (int i = 0; i < 8; i++) {
        queued.take().run();
        codes.add(results.take());
      }
      assertEquals(Collections.nCopies(9, Status.Code.OK), codes);
    }
  }

  private final class Recorder implements StreamObserver<Prediction> {
    @Override
    public void onNext(Prediction prediction) {}

    @Override
    public void onError(Throwable failure) {
      results.add(Status.fromThrowable(failure).getCode());
    }

    @Override
    public void onCompleted() {
      results.add(Status.Code.OK);
    }
  }
}
