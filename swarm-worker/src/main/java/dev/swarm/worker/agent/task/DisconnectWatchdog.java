package dev.swarm.worker.agent.task;

import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.v1.ProcessSpec;
import dev.swarm.worker.agent.task.KillTimer.Kill;
import docker.swarmkit.v1.TaskSpec;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a {@link KillTimer} set for the tasks with {@code --on-disconnect}, and postpones it while
 * the managers answer. The agent normally stops such a task well before the timer ends. The timer
 * matters if the daemon has died, hangs or is locked, or cannot reach its engine: the managers
 * start the replacement in those cases too. Confined to the event loop.
 */
final class DisconnectWatchdog {
  private final KillTimer timer;
  private final ManagerContactTracker contact;
  private List<Watched> watched = List.of();
  private long renewedForNanos;

  /** A task, and how long after the last contact it is killed. */
  private record Watched(String taskId, String containerId, Duration limit) {}

  DisconnectWatchdog(KillTimer timer, ManagerContactTracker contact) {
    this.timer = timer;
    this.contact = contact;
  }

  /** Until a manager has answered, leaves the earlier daemon's timer as it is. */
  void update(Collection<TaskRunner> runners) {
    if (!contact.hasHadContact()) {
      return;
    }
    List<Watched> now = runners.stream().flatMap(runner -> watched(runner).stream()).toList();
    boolean isDue =
        !now.isEmpty()
            && contact.lastContactNanos() - renewedForNanos >= OnDisconnect.KILL_RENEWAL.toNanos();
    if (isDue || !now.equals(watched)) {
      watched = now;
      renewedForNanos = contact.lastContactNanos();
      Duration passed = contact.sinceLastContact();
      timer.set(
          now.stream()
              .map(task -> new Kill(task.taskId(), task.containerId(), task.limit().minus(passed)))
              .toList());
    }
  }

  private static Optional<Watched> watched(TaskRunner runner) {
    TaskSpec spec = runner.task().getSpec();
    if (!runner.mayRun() || !outlivesTheDaemon(spec)) {
      return Optional.empty();
    }
    String container = runner.status().getContainer().getContainerId();
    return OnDisconnect.of(runner.task().getServiceAnnotations())
        .map(policy -> new Watched(runner.task().getId(), container, policy.killAfter(spec)));
  }

  private static boolean outlivesTheDaemon(TaskSpec spec) {
    return spec.hasContainer() || spec.getGeneric().getPayload().is(ProcessSpec.class);
  }
}
