package dev.swarm.cli.e2e.lab;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * A background client that continuously creates uniquely named configs and records the acknowledged
 * ones. After a failed request it switches to the next manager.
 */
public final class ConfigWriter implements AutoCloseable {
  private final List<Endpoint> managers;
  private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
  private final Thread thread = new Thread(this::write, "writer");
  private volatile boolean over;

  public ConfigWriter(List<Endpoint> managers) {
    this.managers = List.copyOf(managers);
    thread.start();
  }

  private void write() {
    int manager = 0;
    for (int number = 0; !over; number++) {
      try {
        create(managers.get(manager), "written-" + number);
      } catch (IOException e) {
        // The outcome is unknown, so the write is not recorded.
        manager = (manager + 1) % managers.size();
      }
    }
  }

  private void create(Endpoint manager, String name) throws IOException {
    try (ApiClient client = new ApiClient(manager)) {
      client.post(
          RequestTarget.of("configs", "create"),
          JsonNodeFactory.instance.objectNode().put("Name", name).put("Data", "eA=="));
      acknowledged.add(name);
    }
  }

  public Set<String> acknowledged() {
    return acknowledged;
  }

  @Override
  public void close() {
    over = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
