package dev.swarm.worker.driver.docker;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.host.grpc.GrpcStatusText;
import dev.swarm.v1.BlobChunk;
import dev.swarm.v1.GetBlobRequest;
import io.grpc.Status;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads one pushed image's blobs from the managers, also across a change of leader. Thread-safe.
 */
final class ManagerBlobs implements Closeable {
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration RETRY_FOR = Duration.ofSeconds(45);

  private final Supplier<Optional<AgentLink>> session;
  private final String image;
  private final Clock clock;
  private final CountDownLatch closed = new CountDownLatch(1);
  private @Nullable AgentLink link; // guarded by this
  private AgentLink.@Nullable BlobReader reader; // guarded by this

  /** {@code session} returns the agent's current connection, and {@code image} is a digest. */
  ManagerBlobs(Supplier<Optional<AgentLink>> session, String image, Clock clock) {
    this.session = session;
    this.image = image;
    this.clock = clock;
  }

  BlobChunk read(String digest, long offset) throws IOException {
    GetBlobRequest request =
        GetBlobRequest.newBuilder().setImage(image).setDigest(digest).setOffset(offset).build();
    long start = clock.nanoTime();
    try {
      while (true) {
        try {
          return send(request).toCompletableFuture().get();
        } catch (ExecutionException e) {
          Status status = Status.fromThrowable(e);
          boolean refused =
              switch (status.getCode()) {
                case FAILED_PRECONDITION, PERMISSION_DENIED, INVALID_ARGUMENT, UNIMPLEMENTED ->
                    true;
                default -> false;
              };
          if (refused
              || clock.nanoTime() - start > RETRY_FOR.toNanos()
              || closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException(GrpcStatusText.of(status), e);
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the swarm daemon is stopping");
    }
  }

  private synchronized CompletionStage<BlobChunk> send(GetBlobRequest request) {
    follow(session.get().filter(link -> closed.getCount() > 0).orElse(null));
    return reader != null
        ? reader.read(request)
        : CompletableFuture.failedFuture(
            Status.UNAVAILABLE
                .withDescription("this node is not connected to a manager")
                .asException());
  }

  private synchronized void follow(@Nullable AgentLink now) {
    if (!Objects.equals(now, link)) {
      if (reader != null) {
        reader.close();
      }
      link = now;
      reader = now == null ? null : now.readBlobs();
    }
  }

  @Override
  public void close() {
    closed.countDown();
    follow(null);
  }
}
