package dev.swarm.worker.report;

import dev.swarm.core.port.AgentLink;
import dev.swarm.core.port.EventLoop;
import dev.swarm.v1.VolumeInventory;
import docker.swarmkit.v1.TaskStatus;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import docker.swarmkit.v1.UpdateTaskStatusRequest.TaskStatusUpdate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports each task's latest status, and the node's volumes, to the manager, with one batch in
 * flight at a time. Undelivered statuses stay pending for the next session. Confined to the event
 * loop.
 */
public final class StatusReporter {
  /** Statuses per batch; far below the manager's 4 MiB message limit. */
  static final int BATCH_MAX = 200;

  private final EventLoop loop;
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
    send();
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
  }

  private void send() {
    Session current = session;
    if (current == null || sending || (pending.isEmpty() && !volumesDue)) {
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
    if (batch.isEmpty() && !volumesDue) {
      sending = false;
      return;
    }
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
          .whenComplete(
              (reply, error) ->
                  loop.execute(
                      () -> {
                        if (error == null && request.hasVolumes()) {
                          current.recordsVolumes = reply.getVolumesRecorded();
                        }
                        settle(current, batch, error);
                      }));
    } catch (RuntimeException fault) {
      settle(current, batch, fault);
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
