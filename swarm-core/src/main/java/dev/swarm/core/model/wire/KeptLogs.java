package dev.swarm.core.model.wire;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.LoggedTask;
import dev.swarm.v1.SyncKeptLogsRequest;
import dev.swarm.v1.SyncKeptLogsResponse;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.time.Instant;

/** What managers and nodes agree on about the logs of tasks that a node has removed. */
public final class KeptLogs {
  public static final Duration RETENTION = Duration.ofDays(2);

  public static final AgentMethod<SyncKeptLogsRequest, SyncKeptLogsResponse> SYNC =
      new AgentMethod<>("kept-logs", SyncKeptLogsRequest.parser(), SyncKeptLogsResponse.parser());

  /** The log detail with the slot of a task that has left the task history. */
  public static final String SLOT_DETAIL = "dev.swarm.task.slot";

  public static final int SPEC_BYTES_MAX = 256 << 10;

  private KeptLogs() {}

  /** Omits the fields that often hold credentials. A deployer may set them all. */
  public static LoggedTask describe(Task task) {
    ServiceSpec.Builder spec =
        ServiceSpec.newBuilder()
            .setAnnotations(task.getServiceAnnotations())
            .setTask(task.getSpec());
    if (task.getSpec().hasContainer()) {
      spec.getTaskBuilder()
          .getContainerBuilder()
          .clearEnv()
          .clearCommand()
          .clearArgs()
          .clearHealthcheck()
          .clearPullOptions();
    } else if (task.getSpec().hasGeneric()) {
      spec.getTaskBuilder().getGenericBuilder().clearPayload();
    }
    ServiceSpec stripped = spec.build();
    LoggedTask.Builder logged = LoggedTask.newBuilder().setId(task.getId()).setSlot(task.getSlot());
    if (stripped.getSerializedSize() <= SPEC_BYTES_MAX) {
      logged.setSpec(stripped.toByteString());
    }
    return logged.build();
  }

  /** Returns the time from which a request gets kept lines, and notices of missing ones. */
  public static Instant periodStart(LogSubscriptionOptions options, Instant now) {
    Instant since = Durations.toJava(options.getSince());
    Instant oldest = now.minus(RETENTION);
    return since.isAfter(oldest) ? since : oldest;
  }

  /** Whether the line is later than the request's {@code until}. */
  public static boolean isTooLate(LogMessage line, LogSubscriptionOptions options) {
    return options.hasUntil()
        && Durations.toJava(line.getTimestamp()).isAfter(Durations.toJava(options.getUntil()));
  }
}
