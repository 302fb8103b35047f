package dev.swarm.host.image;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.core.model.wire.TransferWindow;
import dev.swarm.host.IoFutures;
import dev.swarm.host.NodeThreads;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/**
 * Runs the blocking calls for a blob's chunks concurrently, and returns their results in order. One
 * thread uses it.
 */
public final class ChunkCalls<T> implements AutoCloseable {
  private record Answer<T>(T result, long nanos) {}

  private final Clock clock;
  private final TransferWindow window = new TransferWindow();
  private final Queue<Future<Answer<T>>> inFlight = new ArrayDeque<>();
  private final ExecutorService threads = NodeThreads.executor("swarm-chunk");

  public ChunkCalls(Clock clock) {
    this.clock = clock;
  }

  public int inFlight() {
    return inFlight.size();
  }

  public boolean hasRoom() {
    return inFlight.size() < window.bytes() / PushProtocol.CHUNK_BYTES_MAX;
  }

  public void start(Callable<T> call) {
    inFlight.add(
        threads.submit(() -> {
          long start = clock.nanoTime();
          T result = call.call();
          return new Answer<>(result, clock.nanoTime() - start);
        }));
  }

  /** Waits for the oldest call, and returns its result or throws its exception. */
  public T take() throws IOException {
    Answer<T> answer = IoFutures.await(inFlight.remove());
    window.answeredAfter(answer.nanos());
    return answer.result();
  }

  /** Interrupts the remaining calls. */
  @Override
  public void close() {
    threads.shutdownNow();
  }
}
