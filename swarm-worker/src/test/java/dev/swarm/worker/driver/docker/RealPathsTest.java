package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class RealPathsTest {
  @Test
  void hangingPathIsLookedUpOnceAndDelaysNoOtherPath() {
    CompletableFuture<Void> server = new CompletableFuture<>();
    CompletableFuture<Void> asked = new CompletableFuture<>();
    List<String> lookups = new CopyOnWriteArrayList<>();
    UnaryOperator<String> lookUp =
        path -> {
          lookups.add(path);
          if (path.equals("/nfs")) {
            asked.complete(null);
            server.join();
          }
          return "/real" + path;
        };
    try {
      for (int survey = 0; survey < 3; survey++) {
        assertEquals("/nfs", new RealPaths(Duration.ofMillis(10), lookUp).resolve("/nfs"));
      }
      asked.join();
      assertEquals("/real/disk", new RealPaths(Duration.ofMinutes(1), lookUp).resolve("/disk"));
      assertEquals(List.of("/nfs", "/disk"), lookups);
    } finally {
      server.complete(null);
    }
  }
}
