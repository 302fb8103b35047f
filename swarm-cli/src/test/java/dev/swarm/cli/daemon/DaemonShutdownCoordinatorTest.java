package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DaemonShutdownCoordinatorTest {
  private final DaemonShutdownCoordinator end = new DaemonShutdownCoordinator();
  private final List<String> output = new CopyOnWriteArrayList<>();

  private List<Integer> codes(AutoCloseable daemon) throws Exception {
    CompletableFuture<Integer> asked = CompletableFuture.supplyAsync(end::requestAndAwait);
    int code = end.awaitAndClose(daemon, output::add);
    return List.of(code, asked.get(1, TimeUnit.MINUTES));
  }

  @Test
  void cleanShutdownExitsWith0() throws Exception {
    assertEquals(List.of(0, 0), codes(() -> {}));
    assertEquals(List.of(), output);
  }

  @Test
  void failedShutdownExitsWith1AndReportsTheError() throws Exception {
    for (Exception failure :
        List.of(new IOException("disk full"), new IllegalStateException("no"))) {
      output.clear();
      DaemonShutdownCoordinator once = new DaemonShutdownCoordinator();
      CompletableFuture<Integer> asked = CompletableFuture.supplyAsync(once::requestAndAwait);
      assertEquals(
          1,
          once.awaitAndClose(
              () -> {
                throw failure;
              },
              output::add));
      assertEquals(1, asked.get(1, TimeUnit.MINUTES));
      assertEquals(1, output.size());
      assertTrue(
          output.getFirst().contains(String.valueOf(failure.getMessage())), output::toString);
    }
  }
}
