package dev.swarm.core.store;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskInstance;
import dev.swarm.core.model.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Derives fencing tokens from Raft indexes. Swarms that share a database know nothing of each
 * other, so the clock orders them: the swarm that started last has the highest tokens.
 */
public final class FencingTokens {
  /** Fits one Raft entry. Further tasks get a higher token when they have been rejected once. */
  private static final int RENEWED_MAX = 4000;

  /** A smaller lead of a backup's time may come from the restoring machine's clock. */
  private static final Duration FAR_AHEAD = Duration.ofDays(1);

  /** Leaves 256 entries per second between two restores, and lets the clock catch up. */
  private static final int RESTORE_SLOWDOWN = 4096;

  private FencingTokens() {}

  /** Returns the token of the Raft entry {@code index}. */
  public static long at(Optional<Cluster> cluster, long index) {
    return position(cluster, index) * TaskInstance.TOKENS_PER_TASK;
  }

  private static long position(Optional<Cluster> cluster, long index) {
    return Generations.absolute(cluster, index) + offset(cluster);
  }

  /** A swarm that is about to be created or restored gets its tokens from its first entry. */
  public static boolean canRaise(Snapshot state) {
    return state.cluster().isPresent() && Schema.TOKEN_OFFSET.isIn(state.featureLevel());
  }

  /**
   * Returns the changes that raise the tokens from the entry {@code index} on to those of a swarm
   * that is created at the time {@code now}, unless they are higher. Tasks that have not started
   * get such a token too.
   */
  public static List<Change> raise(Snapshot state, long index, Instant now) {
    long lag = Generations.indexAt(now) - position(state.cluster(), index);
    if (lag <= 0 || !canRaise(state)) {
      return List.of();
    }
    Cluster cluster = state.cluster().orElseThrow();
    Cluster raised = withOffset(cluster, cluster.object().getTokenOffset() + lag);
    long token = at(Optional.of(raised), index - 1); // below a replacement in the same entry
    List<Change> changes = new ArrayList<>(List.of(new Change.PutCluster(raised)));
    unstarted(state)
        .limit(RENEWED_MAX)
        .map(old -> old.withToken(token))
        .forEach(renewed -> changes.add(new Change.Put<>(StoredKinds.TASK_INSTANCES, renewed)));
    return changes;
  }

  /**
   * Raises the tokens above those of a swarm that a member gave up at the time {@code end}. That
   * swarm may have started later. A repetition changes nothing, so a stale swarm gains nothing by
   * it.
   */
  public static List<Change> succeed(Snapshot state, long index, Instant end, Instant now) {
    return end.isAfter(now) ? List.of() : raise(state, index, end);
  }

  /** Returns a value that changes with each raise. */
  public static long offset(Snapshot state) {
    return offset(state.cluster());
  }

  private static long offset(Optional<Cluster> cluster) {
    return cluster.map(stored -> stored.object().getTokenOffset()).orElse(0L);
  }

  /** Takes only a slot's newest task, which must stay above the others. */
  private static Stream<TaskInstance> unstarted(Snapshot state) {
    return state.tasks().stream()
        .filter(task -> task.isRunnable() && task.state().isBefore(TaskState.RUNNING))
        .filter(task -> isNewest(state, task))
        .flatMap(task -> state.table(StoredKinds.TASK_INSTANCES).find(task.id().value()).stream())
        .sorted(Comparator.comparing(TaskInstance::id));
  }

  private static boolean isNewest(Snapshot state, Task task) {
    List<TaskId> slot = state.slot(task.serviceId(), task.slot()).tasks();
    return !slot.isEmpty() && slot.getLast().equals(task.id());
  }

  /**
   * Returns {@code restored}, whose first Raft entry is {@code index}, with tokens above the
   * backup's. If those are ahead of the clock, a later restore still gets higher ones.
   */
  public static Cluster afterRestore(Cluster restored, long index, Snapshot backup, Instant now) {
    if (!Schema.TOKEN_OFFSET.isIn(backup.featureLevel())) {
      return restored;
    }
    Instant origin = backup.at().isAfter(now.plus(FAR_AHEAD)) ? Instant.EPOCH : backup.at();
    long age = Math.max(0, Generations.indexAt(now) - Generations.indexAt(origin));
    long first =
        Generations.nextSecond(position(backup.cluster(), backup.index())) + age / RESTORE_SLOWDOWN;
    return withOffset(restored, Math.max(0, first - index));
  }

  private static Cluster withOffset(Cluster cluster, long offset) {
    return cluster.withObject(cluster.object().toBuilder().setTokenOffset(offset).build());
  }
}
