package dev.swarm.manager.operation.image;

import dev.swarm.core.api.Clock;
import dev.swarm.host.image.ChunkCalls;
import dev.swarm.host.image.ImagePush;
import dev.swarm.v1.WriteLayerRequest;
import dev.swarm.v1.WriteLayerResponse;
import io.grpc.Context;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.function.Function;
import java.util.function.Predicate;

/** The client's side of one layer's upload to the leader, with several chunks in flight. */
public final class LayerUpload {
  private final Function<WriteLayerRequest, WriteLayerResponse> leader;
  private final Predicate<RuntimeException> isPushLost;
  private final ChunkCalls<WriteLayerResponse> calls;
  private int leadersWindow = 1;

  /**
   * @param leader calls {@code WriteLayer}, on other threads but in the sender's gRPC context
   * @param isPushLost whether a call failed because the leader does not know the push
   */
  public LayerUpload(
      Function<WriteLayerRequest, WriteLayerResponse> leader,
      Predicate<RuntimeException> isPushLost,
      Clock clock) {
    this.leader = leader;
    this.isPushLost = isPushLost;
    calls = new ChunkCalls<>(clock);
  }

  /** Returns when the leader has stored the layer. Call it once. */
  public void send(WriteLayerRequest layer, InputStream content) throws IOException {
    try (calls) {
      ImagePush.inChunks(layer, content, this::write);
      awaitOldest();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private void write(WriteLayerRequest chunk) {
    while (!calls.hasRoom() || calls.inFlight() >= (chunk.getLast() ? 1 : leadersWindow)) {
      awaitOldest();
    }
    calls.start(Context.current().wrap(() -> leader.apply(chunk)));
  }

  private void awaitOldest() {
    try {
      leadersWindow = Math.max(1, calls.take().getWindow());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (RuntimeException e) {
      // A later chunk may have arrived first and ended the push. Only its error has the cause.
      while (isPushLost.test(e) && calls.inFlight() > 0) {
        awaitOldest();
      }
      throw e;
    }
  }
}
