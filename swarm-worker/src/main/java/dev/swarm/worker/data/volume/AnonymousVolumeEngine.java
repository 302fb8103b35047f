package dev.swarm.worker.data.volume;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.spec.KeptMounts;
import dev.swarm.v1.AnonymousVolume;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.AnonymousVolumeFinder;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * An engine decorator that reports the anonymous volumes that a single replica writes. It checks a
 * running task every second, and an ended task before the end is reported. The managers therefore
 * know of the data when they replace the task.
 */
final class AnonymousVolumeEngine extends ForwardingEngine {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /**
   * The time between two checks of a task is at least this many times the last check's duration.
   * That limits them to 1% of a CPU, even if the image has put many files in a volume.
   */
  private static final int PAUSE_FACTOR = 100;

  /** What the checks of one task have found. */
  private static final class Watch {
    private volatile List<AnonymousVolume> written = List.of();
    private volatile boolean checking;
    private volatile long dueNanos;

    Watch(long dueNanos) {
      this.dueNanos = dueNanos;
    }
  }

  /**
   * What the decorator needs of its node.
   *
   * @param tasks returns the latest assignments; called on the event loop
   * @param report queues the node's volumes for the managers, and blocks until then
   */
  record Host(
      Supplier<Collection<Task>> tasks,
      Runnable report,
      EventLoop loop,
      Executor threads,
      Clock clock) {}

  private final AnonymousVolumeFinder finder;
  private final Host host;
  private final Map<String, Watch> watches = new ConcurrentHashMap<>();
  private volatile boolean stopped;

  AnonymousVolumeEngine(Engine engine, AnonymousVolumeFinder finder, Host host) {
    super(engine);
    this.finder = finder;
    this.host = host;
  }

  /**
   * Mounts the volumes that an earlier run of the same task has written. A node that has no manager
   * restarts a task itself, possibly before the managers have added them to its spec.
   */
  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    Watch watch = watches.get(task.getId());
    if (watch == null) {
      return super.prepare(task, dependencies);
    }
    Task.Builder again = task.toBuilder();
    again.setSpec(KeptMounts.add(task.getSpec(), watch.written, Math.toIntExact(task.getSlot())));
    return super.prepare(again.build(), dependencies);
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    return super.await(task).thenCompose(exit -> afterLastCheck(task, exit));
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    return super.stop(task).thenCompose(unit -> afterLastCheck(task, unit));
  }

  private <R> CompletionStage<R> afterLastCheck(Task ended, R result) {
    if (!finder.hasVolumes(ended.getId())) {
      return CompletableFuture.completedStage(result);
    }
    return CompletableFuture.supplyAsync(() -> latest(ended), host.loop()::execute)
        .thenApplyAsync(
            task -> {
              if (task.getKeepsAnonymousVolumes()) {
                check(task, watch(task));
              }
              return result;
            },
            host.threads());
  }

  private Task latest(Task task) {
    return host.tasks().get().stream()
        .filter(assigned -> assigned.getId().equals(task.getId()))
        .findFirst()
        .orElse(task);
  }

  /** Begins to check the running tasks. */
  void startChecks() {
    host.loop()
        .schedulePoll(
            CHECK_INTERVAL,
            () -> {
              if (!stopped) {
                startChecks();
                checkRunningTasks();
              }
            });
  }

  void stopChecks() {
    stopped = true;
  }

  private void checkRunningTasks() {
    Set<String> running = finder.runningTasks();
    if (running.isEmpty() && watches.isEmpty()) {
      return;
    }
    Collection<Task> tasks = host.tasks().get();
    watches.keySet().retainAll(tasks.stream().map(Task::getId).collect(Collectors.toSet()));
    for (Task task : tasks) {
      if (task.getKeepsAnonymousVolumes() && running.contains(task.getId())) {
        checkIfDue(task, watch(task));
      }
    }
  }

  private Watch watch(Task task) {
    return watches.computeIfAbsent(task.getId(), id -> new Watch(host.clock().nanoTime()));
  }

  private void checkIfDue(Task task, Watch watch) {
    if (watch.checking || host.clock().nanoTime() - watch.dueNanos < 0) {
      return;
    }
    watch.checking = true;
    host.threads()
        .execute(() -> {
          try {
            check(task, watch);
          } finally {
            watch.checking = false;
          }
        });
  }

  private void check(Task task, Watch watch) {
    synchronized (watch) {
      long began = host.clock().nanoTime();
      List<AnonymousVolume> written = finder.keepWritten(task);
      watch.dueNanos = began + PAUSE_FACTOR * (host.clock().nanoTime() - began);
      if (!watch.written.containsAll(written)) {
        watch.written = written;
        host.report().run();
      }
    }
  }
}
