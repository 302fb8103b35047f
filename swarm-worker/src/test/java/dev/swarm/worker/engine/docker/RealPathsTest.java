package dev.swarm.worker.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class RealPathsTest {
  @Test
  void hangingPathIsLookedUpOnceAndDelaysNoOtherPath() {
    CompletableFuture<Void> server = new CompletableFuture<>();
    List<String> lookups = new CopyOnWriteArrayList<>();
    RealPaths paths =
        new RealPaths(
            path -> {
              lookups.add(path);
              if (path.equals("/nfs")) {
                server.join();
              }
              return "/real" + path;
            });
    try {
      assertEquals("/nfs", paths.resolve("/nfs"));
      assertEquals("/nfs", paths.resolve("/nfs"));
      assertEquals("/real/disk", paths.resolve("/disk"));
      assertEquals(List.of("/nfs", "/disk"), lookups);
    } finally {
      server.complete(null);
    }
  }
}
