package dev.swarm.worker.agent.session;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.v1.VolumeInventory;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import docker.swarmkit.v1.UpdateTaskStatusRequest.TaskStatusUpdate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports each task's latest status, and the node's volumes, to the manager, with one batch in
 * flight at a time. Undelivered statuses stay pending for the next session. While many tasks start
 * together, their progress is sent once a second, and when the last has started. Confined to the
 * event loop.
 */
public final class StatusReporter {
  /** Statuses per batch; far below the manager's 4 MiB message limit. */
  static final int BATCH_MAX = 200;

  /** This many starting tasks begin a burst, in which each batch would cost a Raft entry. */
  private static final int BURST_TASKS_MIN = 5;

  private static final Duration BURST_PAUSE = Duration.ofSeconds(1);

  /** Tasks that make no progress for this long, as in a slow pull, no longer delay others. */
  private static final int BURST_IDLE_PAUSES = 5;

  private final EventLoop loop;
  private final Set<String> starting = new HashSet<>();
  private @Nullable Cancellable burst;

  /** Whether the pending statuses must be sent despite a burst. */
  private boolean due;

  private final LinkedHashMap<String, TaskStatus> pending = new LinkedHashMap<>();
  private @Nullable Session session;
  private boolean sending;
  private @Nullable VolumeInventory volumes;
  private boolean volumesDue;

  /** An open manager session. Compared by identity, to ignore replies from earlier sessions. */
  private static final class Session {
    private final AgentLink link;
    private final String id;
    private final Consumer<String> failed;
    private boolean recordsVolumes = true;

    Session(AgentLink link, String id, Consumer<String> failed) {
      this.link = link;
      this.id = id;
      this.failed = failed;
    }
  }

  public StatusReporter(EventLoop loop) {
    this.loop = loop;
  }

  /** Starts reporting over a new session, and calls {@code failed} if a report fails. */
  public void open(AgentLink link, String sessionId, Consumer<String> failed) {
    session = new Session(link, sessionId, failed);
    volumesDue = volumes != null;
    due = !pending.isEmpty();
    sending = false;
    send();
  }

  /** Stops reporting. Pending statuses wait for the next session. */
  public void close() {
    session = null;
    sending = false;
  }

  /** Queues {@code status}, replacing any pending status of the same task. */
  public void report(String taskId, TaskStatus status) {
    pending.put(taskId, status);
    TaskState state = status.getState();
    due |= state.getNumber() > TaskState.RUNNING_VALUE;
    if (state.getNumber() < TaskState.RUNNING_VALUE && state != TaskState.READY) {
      starting.add(taskId);
      if (burst == null && starting.size() >= BURST_TASKS_MIN) {
        pause(0);
      }
    } else {
      started(taskId);
    }
    send();
  }

  private void started(String taskId) {
    starting.remove(taskId);
    if (burst != null && starting.isEmpty()) {
      burst.cancel();
      burst = null;
    }
  }

  private void pause(int idlePauses) {
    if (idlePauses == BURST_IDLE_PAUSES) {
      starting.clear();
      burst = null;
      return;
    }
    burst =
        loop.schedule(
            BURST_PAUSE,
            () -> {
              due = !pending.isEmpty();
              pause(due ? 0 : idlePauses + 1);
              send();
            });
  }

  /**
   * Queues the volumes if they have changed, or if the managers could not store them before an
   * upgrade.
   */
  public void report(VolumeInventory scanned) {
    volumesDue |=
        !scanned.equals(volumes)
            || (session != null && !session.recordsVolumes && scanned.getMarksCount() > 0);
    volumes = scanned;
    send();
  }

  public void forget(String taskId) {
    pending.remove(taskId);
    started(taskId);
    send();
  }

  private boolean mustSend() {
    return volumesDue || (!pending.isEmpty() && (burst == null || due));
  }

  private void send() {
    Session current = session;
    if (current == null || sending || !mustSend()) {
      return;
    }
    sending = true;
    // Defer the send, so that all changes from this event loop turn share a batch.
    loop.execute(() -> flush(current));
  }

  private void flush(Session current) {
    if (session != current) {
      return;
    }
    if (!mustSend()) {
      sending = false;
      return;
    }
    List<TaskStatusUpdate> batch = new ArrayList<>();
    for (Map.Entry<String, TaskStatus> entry : pending.entrySet()) {
      if (batch.size() == BATCH_MAX) {
        break;
      }
      batch.add(
          TaskStatusUpdate.newBuilder()
              .setTaskId(entry.getKey())
              .setStatus(entry.getValue())
              .build());
    }
    due = pending.size() > BATCH_MAX;

    UpdateTaskStatusRequest.Builder request =
        UpdateTaskStatusRequest.newBuilder().setSessionId(current.id).addAllUpdates(batch);
    if (volumesDue && volumes != null) {
      request.setVolumes(volumes);
      volumesDue = false;
    }
    try {
      current
          .link
          .updateTaskStatus(request.build())
          .whenComplete((reply, error) ->
              loop.execute(() -> {
                if (error == null && request.hasVolumes()) {
                  current.recordsVolumes = reply.getVolumesRecorded();
                }
                settle(current, batch, error);
              }));
    } catch (RuntimeException failure) {
      settle(current, batch, failure);
    }
  }

  private void settle(Session current, List<TaskStatusUpdate> batch, @Nullable Throwable error) {
    if (session != current) {
      return;
    }
    sending = false;
    if (error != null) {
      current.failed.accept("cannot send task statuses to the manager: " + error.getMessage());
      return;
    }
    batch.forEach(update -> pending.remove(update.getTaskId(), update.getStatus()));
    send();
  }
}
