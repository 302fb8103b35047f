package dev.swarm.core.report.health;

import dev.swarm.core.control.task.TaskViews;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.store.EngineOutage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.v1.ObjectState;
import dev.swarm.v1.ObjectState.State;
import docker.swarmkit.v1.TaskSpec;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** Decides the state of one service from its replicas and its problems. */
final class ServiceState {
  private final Snapshot state;
  private final Service service;
  private final ServiceHealth health;
  private final Instant now;
  private final ObjectState.Builder result;

  ServiceState(
      Snapshot state, Service service, ServiceHealth health, Set<Integer> problems, Instant now) {
    this.state = state;
    this.service = service;
    this.health = health;
    this.now = now;
    result =
        ObjectState.newBuilder()
            .setId(service.id().value())
            .setName(service.name())
            .addAllProblems(problems);
  }

  ObjectState build() {
    if (StoppedServices.wantsNoTasks(service.spec())) {
      return result.setState(State.STOPPED).build();
    }
    if (service.mode().isJob()) {
      return result.setState(ofJob()).build();
    }
    return result.setState(ofReplicas()).addAllRunningImages(runningImages()).build();
  }

  private State ofJob() {
    if (health.failedRun().isPresent() || !RunHealth.failedTasks(state, service).isEmpty()) {
      return State.FAILED;
    }
    if (result.getProblemsCount() > 0) {
      return State.DEGRADED;
    }
    if (JobRuns.isScheduled(service)) {
      return JobRuns.active(service).isPresent() ? State.RUNNING : State.SCHEDULED;
    }
    List<Task> tasks = NewestTasks.ofRun(state, service);
    if (tasks.isEmpty()) {
      return JobRuns.isIdle(state, service) ? State.STOPPED : State.STARTING;
    }
    return tasks.stream().allMatch(task -> task.state().isTerminal())
        ? State.COMPLETED
        : State.RUNNING;
  }

  private State ofReplicas() {
    List<ReplicaSlotHealth> missing = missingReplicas();
    int uncreated = uncreatedReplicas();
    int desired = health.desired() + uncreated;
    result.setRunningTasks(health.running()).setDesiredTasks(desired);
    boolean troubled = result.getProblemsCount() > 0;
    if (desired == 0) {
      return withoutReplicas(troubled);
    }

    boolean lacksTasks = !missing.isEmpty() || uncreated > 0;
    boolean starting = !troubled && missing.stream().allMatch(ReplicaSlotHealth::isFirstStart);
    if (lacksTasks && health.running() == 0 && !starting) {
      addShortfall();
      return State.DOWN;
    }
    if (troubled || !missing.stream().allMatch(this::isExpected)) {
      if (lacksTasks) {
        addShortfall();
      }
      return State.DEGRADED;
    }
    if (isUpdating()) {
      return State.UPDATING;
    }
    if (lacksTasks) {
      return State.STARTING;
    }
    return health.running() == 0 ? State.SCHEDULED : State.RUNNING;
  }

  private State withoutReplicas(boolean troubled) {
    if (NewestTasks.of(state, service).stream()
        .anyMatch(task -> task.state() == TaskState.COMPLETE)) {
      return troubled ? State.DEGRADED : State.EXITED;
    }
    result.addReasons("no available node runs " + service.name());
    return State.DOWN;
  }

  private List<ReplicaSlotHealth> missingReplicas() {
    if (health.running() == health.desired()) {
      return List.of();
    }
    return state.tasksOf(service.id()).slots().keys().stream()
        .map(slot -> new ReplicaSlotHealth(state, service, slot, now))
        .filter(ReplicaSlotHealth::isMissing)
        .toList();
  }

  private int uncreatedReplicas() {
    if (!service.spec().hasReplicated()) {
      return 0;
    }
    long slots = state.tasksOf(service.id()).slots().size();
    return Math.clamp(StoppedServices.replicas(service.spec()) - slots, 0, Integer.MAX_VALUE);
  }

  private boolean isExpected(ReplicaSlotHealth replica) {
    return replica.isFirstStart() || (isUpdating() && replica.isReplacedGracefully());
  }

  private boolean isUpdating() {
    return service.isUpdating()
        || service.stable().isPresent()
        || service.updateStatus().filter(UpdateRules::isHeld).isPresent();
  }

  private void addShortfall() {
    result.addReasons(
        "%s runs %d of %d tasks"
            .formatted(service.name(), result.getRunningTasks(), result.getDesiredTasks()));
  }

  /** Only an unfinished update leaves tasks with another image than the spec's. */
  private List<String> runningImages() {
    if (!isUpdating() && !health.isUpdatePaused()) {
      return List.of();
    }
    List<String> images =
        TaskViews.of(state, service.id())
            .filter(task -> task.state() == TaskState.RUNNING)
            .filter(task -> !EngineOutage.isDownOrHidden(state, task))
            .map(task -> image(task.template().spec()))
            .distinct()
            .sorted()
            .toList();
    return images.equals(List.of(image(service.spec().getTask()))) ? List.of() : images;
  }

  private static String image(TaskSpec spec) {
    return spec.getContainer().getImage().replaceFirst("@sha256:.*", "");
  }
}
