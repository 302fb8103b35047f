package dev.swarm.core.store;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ServiceMode;
import docker.swarmkit.v1.NodeRole;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * How many tasks a swarm's services may ask for. Every manager keeps all tasks in its heap, so the
 * smallest heap decides.
 *
 * @param manager the node whose heap sets the limit
 */
public record TaskLimit(Node manager) {
  /** A stored task takes about 0.5 KiB. The rest is for a replacement, and for requests. */
  private static final long BYTES_PER_TASK = 2 << 10;

  /** The heap that a manager needs without tasks. */
  private static final long BASE_BYTES = 32 << 20;

  private static final TableIndex<Node, Boolean> MANAGERS =
      TableIndex.where(node -> node.role() == NodeRole.MANAGER && heapBytes(node) > 0);

  /** Groups the services by size, so that a sum does not visit each service. */
  private static final TableIndex<Service, Integer> BY_SLOTS =
      TableIndex.by(service -> numberedSlots(service.mode()));

  /** Returns empty if no manager has reported its heap. */
  public static Optional<TaskLimit> of(Snapshot state) {
    return state
        .nodes()
        .in(MANAGERS, true)
        .min(Comparator.comparingLong(TaskLimit::heapBytes).thenComparing(Node::id))
        .map(TaskLimit::new);
  }

  /** Returns the limit that a node would set as a manager; empty if its heap is unknown. */
  public static Optional<TaskLimit> ofManager(Node node) {
    return heapBytes(node) > 0 ? Optional.of(new TaskLimit(node)) : Optional.empty();
  }

  private static long heapBytes(Node node) {
    return node.description().getHeapBytes();
  }

  public int tasks() {
    long heap = heapBytes(manager);
    return Math.clamp(Math.max(heap - BASE_BYTES, heap / 8) / BYTES_PER_TASK, 1, Integer.MAX_VALUE);
  }

  /** Returns a clause such as "node a can manage 114688 tasks with its heap of 256 MiB". */
  public String describe() {
    return "node %s can manage %d tasks with its heap of %d MiB"
        .formatted(manager.name(), tasks(), heapBytes(manager) >> 20);
  }

  /** Returns the remedy that raises the limit to {@code wanted}. */
  public static String remedy(long wanted) {
    long mebibytes = Math.ceilDiv(BASE_BYTES + wanted * BYTES_PER_TASK, 1 << 20);
    return "give each manager a heap of at least %1$d MiB (for the daemon, SWARM_DAEMON_JAVA_OPTS=-Xmx%1$dm)"
        .formatted(mebibytes);
  }

  /** Returns the number of tasks that all services ask for. */
  public static long demand(Snapshot state) {
    long sum = (long) state.globals().size() * state.nodes().size();
    for (int slots : state.services().groups(BY_SLOTS)) {
      sum += (long) slots * state.services().count(BY_SLOTS, slots);
    }
    return sum;
  }

  /** Returns one service's part of {@link #demand(Snapshot)}. */
  public static int demand(Snapshot state, ServiceMode mode) {
    return mode.isGlobal() ? state.nodes().size() : numberedSlots(mode);
  }

  /** A job keeps its completed tasks, so its concurrency does not matter. */
  private static int numberedSlots(ServiceMode mode) {
    return switch (mode) {
      case ServiceMode.Replicated replicated -> replicated.replicas();
      case ServiceMode.ReplicatedJob job -> job.completions();
      case ServiceMode.Global global -> 0;
      case ServiceMode.GlobalJob job -> 0;
    };
  }

  /**
   * Returns how many slots one replicated service or job may fill. If the services ask for too
   * much, as after a restore on a smaller machine, only the largest go short.
   */
  public static int slotsPerService(Snapshot state) {
    Optional<TaskLimit> limit = of(state);
    if (limit.isEmpty()) {
      return Integer.MAX_VALUE;
    }
    long left = limit.get().tasks();
    int services = state.services().size();
    for (int slots : new TreeSet<>(state.services().groups(BY_SLOTS))) {
      if ((long) slots * services > left) {
        return (int) Math.max(1, left / services);
      }
      int count = state.services().count(BY_SLOTS, slots);
      left -= (long) slots * count;
      services -= count;
    }
    return limit.get().tasks();
  }

  /** Returns the services that ask for more than {@link #slotsPerService}, sorted by name. */
  public static List<Service> shortServices(Snapshot state) {
    int allowed = slotsPerService(state);
    return state.services().groups(BY_SLOTS).stream()
        .filter(slots -> slots > allowed)
        .flatMap(slots -> state.services().in(BY_SLOTS, slots))
        .sorted(Comparator.comparing(Service::name))
        .toList();
  }

  /** Whether the stored tasks leave no room for more history. */
  public static boolean isHistoryFull(Snapshot state) {
    Optional<TaskLimit> limit = of(state);
    return limit.isPresent() && state.tasks().size() > limit.get().tasks();
  }
}
