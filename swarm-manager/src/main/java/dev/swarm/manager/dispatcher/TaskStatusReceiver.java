package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.wire.Reported;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.manager.loop.ControlLoop;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import docker.swarmkit.v1.UpdateTaskStatusResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** Checks the task statuses and volumes that agents report, and commits them. Thread-safe. */
final class TaskStatusReceiver {
  /**
   * The delay of the reply in {@link #acknowledgeKnownStatuses}. Well below Docker Engine's call
   * timeout of 5 s.
   */
  static final Duration KNOWN_STATUS_DELAY = Duration.ofMillis(1500);

  private static final int STATUSES_MAX = 10_000;

  private final ControlLoop control;
  private final EventLoop events;
  private final Clock clock;
  private final AgentSessions sessions;
  private final BooleanSupplier leading;
  private final NodeFailureDetector failureDetector;
  private final DockerEngineRestarts engineRestarts;

  TaskStatusReceiver(
      DispatcherContext context,
      NodeFailureDetector failureDetector,
      DockerEngineRestarts engineRestarts) {
    control = context.control();
    events = context.events();
    clock = context.clock();
    sessions = context.sessions();
    leading = context.leading();
    this.failureDetector = failureDetector;
    this.engineRestarts = engineRestarts;
  }

  CompletionStage<UpdateTaskStatusResponse> updateTaskStatus(
      NodeId node, UpdateTaskStatusRequest request) {
    AgentSession session = sessions.get(node, request.getSessionId());
    if (session == null) {
      return AgentSessions.invalidSession();
    }
    if (request.getUpdatesCount() > STATUSES_MAX) {
      return rejected(
          Rejection.Kind.INVALID, "the node sent too many task statuses in one request");
    }
    Snapshot snapshot = control.snapshot();
    Instant now = clock.now().truncatedTo(ChronoUnit.MILLIS);
    Map<TaskId, TaskStatus> statuses = new LinkedHashMap<>();
    boolean news = false;
    for (var update : request.getUpdatesList()) {
      TaskId id = new TaskId(update.getTaskId());
      Task task = snapshot.tasks().get(id);
      if (task == null || !update.hasStatus()) {
        continue; // the agent may not know yet that the task is gone
      }
      if (task.node().isNone() && snapshot.holdsStill()) {
        continue; // the task was assigned after the backup
      }
      if (!task.node().equals(node)) {
        return rejected(
            Rejection.Kind.PERMISSION_DENIED, "task " + id + " is not assigned to this node");
      }
      TaskStatus status = engineRestarts.corrected(task, Reported.status(update.getStatus(), now));
      statuses.merge(id, status, TaskStatus::after);
      news |= NodeDecisions.changesStatus(task, status);
    }
    if (request.hasVolumes() && InventoryControl.mayChange(snapshot, node, request.getVolumes())) {
      return control
          .submit(InventoryControl.record(node, request.getVolumes()))
          .thenCombine(
              control.report(node, statuses),
              (recorded, _) ->
                  UpdateTaskStatusResponse.newBuilder().setVolumesRecorded(recorded).build());
    }
    if (!news && leading.getAsBoolean()) {
      return acknowledgeKnownStatuses();
    }
    return control
        .report(node, statuses)
        .thenApply(done -> UpdateTaskStatusResponse.getDefaultInstance());
  }

  /**
   * Answers a report of task statuses that are already committed. Docker Engine resends them in
   * every new session, one call at a time. While many nodes register with a new leader, the answer
   * is delayed so that these calls do not crowd out the registrations.
   */
  private CompletionStage<UpdateTaskStatusResponse> acknowledgeKnownStatuses() {
    UpdateTaskStatusResponse response = UpdateTaskStatusResponse.getDefaultInstance();
    if (!failureDetector.isMassReturnUnderWay()) {
      return CompletableFuture.completedFuture(response);
    }
    CompletableFuture<UpdateTaskStatusResponse> answer = new CompletableFuture<>();
    events.schedule(KNOWN_STATUS_DELAY, () -> answer.complete(response));
    return answer;
  }

  private static <R> CompletionStage<R> rejected(Rejection.Kind kind, String message) {
    return CompletableFuture.failedFuture(new RejectedException(new Rejection(kind, message)));
  }
}
