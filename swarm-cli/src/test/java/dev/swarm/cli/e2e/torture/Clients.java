package dev.swarm.cli.e2e.torture;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs two workload clients per manager, so that requests continue while one manager is down. */
final class Clients implements AutoCloseable {
  private static final int A_MANAGER = 2;

  /** The time in which a pending call must succeed or fail once all faults have ended. */
  private static final Duration LAST_ANSWER = Duration.ofMinutes(3);

  private final List<Client> clients = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  Clients(List<Machine> managers, long seed, History history, Writes writes) {
    AtomicInteger turns = new AtomicInteger();
    for (Machine manager : managers) {
      for (int i = 0; i < A_MANAGER; i++) {
        String id = manager + "-" + i;
        String url = manager.host().daemon().url();
        Client client = new Client(id, url, turns, seed + clients.size(), history, writes);
        clients.add(client);
        threads.add(Thread.ofPlatform().daemon().name(id).start(client));
      }
    }
  }

  /** Stops the clients and waits for their pending calls. */
  @Override
  public void close() {
    clients.forEach(Client::end);
    try {
      for (Thread thread : threads) {
        assertTrue(thread.join(LAST_ANSWER), () -> thread.getName() + " still waits for an answer");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
