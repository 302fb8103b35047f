package dev.swarm.manager.rpc.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EndableCallTest {
  private final List<Object> sent = new ArrayList<>();
  private Runnable closeHandler = () -> {};
  private final EndableCall<String, String> call = new EndableCall<>(new InProcessCall());

  @Test
  void responsesAfterTheEndAreDropped() {
    call.sendMessage("first");
    call.end(Status.UNAUTHENTICATED);
    respond();

    assertEquals(List.of("first", Status.UNAUTHENTICATED), sent);
    assertTrue(call.isCancelled());
    assertFalse(call.isReady());
  }

  @Test
  void endLeavesAClosedCallAlone() {
    call.close(Status.OK, new Metadata());
    call.end(Status.UNAUTHENTICATED);

    assertEquals(List.of(Status.OK), sent);
    assertFalse(call.wasEnded());
  }

  @Test
  void handlerOfAnEndedCallCanWaitForAThreadThatResponds() {
    closeHandler = this::awaitResponseOnAnotherThread;

    call.end(Status.UNAUTHENTICATED);

    assertEquals(List.of(Status.UNAUTHENTICATED), sent);
  }

  @Test
  void handlerOfAClosedCallCanWaitForAThreadThatResponds() {
    closeHandler = this::awaitResponseOnAnotherThread;

    call.close(Status.ABORTED, new Metadata());

    assertEquals(List.of(Status.ABORTED), sent);
  }

  private void awaitResponseOnAnotherThread() {
    CompletableFuture.runAsync(this::respond, Thread::startVirtualThread)
        .orTimeout(30, TimeUnit.SECONDS)
        .join();
  }

  private void respond() {
    var _ = call.isReady();
    call.sendMessage("late");
    call.close(Status.OK, new Metadata());
  }

  /** Runs the service's handler on the thread that closes the call. */
  private final class InProcessCall extends ServerCall<String, String> {
    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(String message) {
      sent.add(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      sent.add(status);
      closeHandler.run();
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<String, String> getMethodDescriptor() {
      throw new UnsupportedOperationException();
    }
  }
}
