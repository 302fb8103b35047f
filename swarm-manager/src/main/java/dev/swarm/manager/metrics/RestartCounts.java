package dev.swarm.manager.metrics;

import dev.swarm.core.model.MemoryKill;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts each service's restarts and memory kills. Only the leader counts, so that the sum over all
 * managers has each one once, also after a manager has replayed its Raft log. Thread-safe.
 */
public final class RestartCounts implements CommitListener {
  private final Map<ServiceId, Counts> services = new ConcurrentHashMap<>();
  private volatile boolean leads;

  /**
   * One service's counts.
   *
   * @param restarts the tasks that the restart policy has created
   * @param oomKills the tasks that have failed after an OOM kill
   */
  public record Counts(long restarts, long oomKills) {
    private static final Counts NONE = new Counts(0, 0);
    private static final Counts RESTART = new Counts(1, 0);
    private static final Counts OOM_KILL = new Counts(0, 1);

    private Counts plus(Counts other) {
      return new Counts(restarts + other.restarts, oomKills + other.oomKills);
    }
  }

  @Override
  public void leading(boolean now) {
    leads = now;
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (leads) {
      deltas.forEach(delta -> delta.tasks().forEach(this::count));
    }
    if (deltas.stream().anyMatch(delta -> !delta.services().isEmpty())) {
      restored(snapshot);
    }
  }

  @Override
  public void restored(Snapshot snapshot) {
    services.keySet().removeIf(id -> !snapshot.services().contains(id));
  }

  private void count(Changed<Task> changed) {
    Task task = changed.latest();
    if (changed.before().isEmpty() && task.attempt().restart()) {
      services.merge(task.serviceId(), Counts.RESTART, Counts::plus);
    }
    if (isOomKilled(task) && changed.before().filter(old -> !isOomKilled(old)).isPresent()) {
      services.merge(task.serviceId(), Counts.OOM_KILL, Counts::plus);
    }
  }

  private static boolean isOomKilled(Task task) {
    return task.state().isTerminal() && MemoryKill.in(task.status().err()).isPresent();
  }

  /** Returns the counts of all services in {@code state}, by name. */
  public Map<String, Counts> byName(Snapshot state) {
    Map<String, Counts> named = new HashMap<>();
    for (Service service : state.services().values()) {
      named.put(service.name(), services.getOrDefault(service.id(), Counts.NONE));
    }
    return named;
  }
}
