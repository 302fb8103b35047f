package dev.swarm.worker.network.dns;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.dns.BackendNames;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers which tasks have only just begun to serve. One thread updates it, and any may read. */
final class NewTasks {
  private final Clock clock;
  private final Map<TaskId, Long> servingSince = new ConcurrentHashMap<>();

  NewTasks(Clock clock) {
    this.clock = clock;
  }

  void update(NetworkView before, NetworkView after) {
    servingSince.keySet().removeIf(task -> !contains(task));
    for (NetworkState network : after.networks().values()) {
      NetworkState old = before.networks().get(network.shape().id());
      if (old != null && old != network) {
        NetworkChange.between(old, network).endpoints().values().stream()
            .flatMap(Optional::stream)
            .filter(NetworkEndpoint::serves)
            .map(NetworkEndpoint::task)
            .filter(task -> old.endpoints().find(task).filter(NetworkEndpoint::serves).isEmpty())
            .forEach(task -> servingSince.put(task, clock.nanoTime()));
      }
    }
  }

  boolean contains(TaskId task) {
    Long since = servingSince.get(task);
    return since != null && clock.nanoTime() - since < BackendNames.NEW_FOR.toNanos();
  }
}
