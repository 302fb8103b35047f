package dev.swarm.host.image;

import com.google.protobuf.ByteString;
import dev.swarm.host.IoFutures;
import dev.swarm.host.NodeThreads;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/**
 * Also starts {@code docker save} if a {@link SelectiveExport} has much to compress, and uses the
 * export that is ready first. The selective export always runs to its end, because only then does
 * the engine skip those layers in the next push.
 */
final class RacingExport implements ExportedImage {
  private record Ready(ExportedImage image, ByteString config) {}

  private final ExportedImage selective;
  private final Export whole;
  private final ExecutorService pushing = NodeThreads.executor("swarm-export");
  private final ExecutorService saving = NodeThreads.executor("swarm-save");
  private final CompletableFuture<Ready> first = new CompletableFuture<>();
  private final Future<?> slow;

  /**
   * {@code slow} completes when the whole export should start. An interrupt must end that export.
   */
  RacingExport(ExportedImage selective, Future<?> slow, Export whole) {
    this.selective = selective;
    this.slow = slow;
    this.whole = whole;
  }

  @Override
  public ByteString config() throws IOException {
    pushing.execute(this::push);
    saving.execute(this::save);
    try {
      return IoFutures.await(first).config();
    } finally {
      saving.shutdownNow();
    }
  }

  private void push() {
    try {
      offer(selective);
    } catch (IOException | RuntimeException | Error e) {
      first.completeExceptionally(e);
    }
  }

  private void save() {
    try {
      IoFutures.await(slow);
      offer(whole.run());
    } catch (IOException e) {
      // The selective export was faster, or may still succeed because it needs less disk space.
    }
  }

  /** Closes the image unless it is the first that is ready. */
  private void offer(ExportedImage image) throws IOException {
    boolean won = false;
    try {
      won = first.complete(new Ready(image, image.config()));
    } finally {
      if (!won) {
        image.close();
      }
    }
  }

  @Override
  public void send(int position, Receiver receiver) throws IOException {
    first.join().image().send(position, receiver);
  }

  @Override
  public void close() throws IOException {
    saving.close();
    pushing.close();
    if (first.state() == Future.State.SUCCESS) {
      first.resultNow().image().close();
    }
  }
}
