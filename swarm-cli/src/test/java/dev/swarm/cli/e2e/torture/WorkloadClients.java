package dev.swarm.cli.e2e.torture;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.history.OperationHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a reader and two writers per machine, so that requests continue while one manager is down. A
 * worker refuses them until it is promoted.
 */
final class WorkloadClients implements AutoCloseable {
  private static final int CLIENTS_PER_MACHINE = 3;

  /** The time in which a pending call must succeed or fail once all faults have ended. */
  private static final Duration LAST_ANSWER = Duration.ofMinutes(3);

  private final List<WorkloadClient> clients = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  WorkloadClients(
      List<FaultTestNode> machines,
      long seed,
      OperationHistory operationHistory,
      AcknowledgedWrites acknowledgedWrites) {
    AtomicInteger turns = new AtomicInteger();
    for (FaultTestNode machine : machines) {
      for (int i = 0; i < CLIENTS_PER_MACHINE; i++) {
        String id = machine + "-" + i;
        String url = machine.host().daemon().url();
        WorkloadClient workloadClient =
            new WorkloadClient(
                id,
                url,
                turns,
                seed + clients.size(),
                i == 0,
                operationHistory,
                acknowledgedWrites);
        clients.add(workloadClient);
        threads.add(Thread.ofPlatform().daemon().name(id).start(workloadClient));
      }
    }
  }

  @Override
  public void close() {
    clients.forEach(WorkloadClient::end);
    try {
      for (Thread thread : threads) {
        assertTrue(thread.join(LAST_ANSWER), () -> thread.getName() + " still waits for an answer");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
