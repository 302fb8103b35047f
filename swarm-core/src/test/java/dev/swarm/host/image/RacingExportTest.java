package dev.swarm.host.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.swarm.host.IoFutures;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RacingExportTest {
  private final CompletableFuture<Void> slow = new CompletableFuture<>();
  private final CompletableFuture<Void> pushed = new CompletableFuture<>();
  private final List<String> events = new CopyOnWriteArrayList<>();

  private ExportedImage image(String name, Future<?> ready) {
    return new ExportedImage() {
      @Override
      public ByteString config() throws IOException {
        IoFutures.await(ready);
        return ByteString.EMPTY;
      }

      @Override
      public void send(int position, Receiver receiver) {
        events.add("sent " + name);
      }

      @Override
      public void close() {
        events.add("closed " + name);
      }
    };
  }

  private void export(ExportedImage.Export whole) throws IOException {
    try (RacingExport export = new RacingExport(image("pushed", pushed), slow, whole)) {
      var _ = export.config();
      export.send(0, (content, size) -> {});
      pushed.complete(null);
    }
  }

  @Test
  void smallChangeIsNotSaved() throws IOException {
    pushed.complete(null);
    export(() -> image("saved", pushed));
    assertEquals(List.of("sent pushed", "closed pushed"), events);
  }

  @Test
  void savedImageIsSentWhileTheEngineStillCompresses() throws IOException {
    slow.complete(null);
    export(() -> image("saved", slow));
    assertEquals(List.of("sent saved", "closed pushed", "closed saved"), events);
  }

  @Test
  void slowerSaveIsInterrupted() throws IOException {
    slow.complete(null);
    export(() -> {
      pushed.complete(null);
      return IoFutures.await(new CompletableFuture<ExportedImage>());
    });
    assertEquals(List.of("sent pushed", "closed pushed"), events);
  }

  @Test
  void failedSaveDoesNotFailTheExport() throws IOException {
    slow.complete(null);
    export(() -> {
      pushed.complete(null);
      throw new IOException("no space left on device");
    });
    assertEquals(List.of("sent pushed", "closed pushed"), events);
  }

  @Test
  void failedExportReportsItsCauseAndIsClosed() {
    pushed.completeExceptionally(new IOException("no such image"));
    assertEquals(
        "no such image",
        assertThrows(IOException.class, () -> export(() -> image("saved", slow))).getMessage());
    assertEquals(List.of("closed pushed"), events);
  }
}
