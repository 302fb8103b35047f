package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.exec.ExecClient;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.WireMarker;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Observes the only task of a job that this client created, and removes the job. */
public final class JobTask {
  private static final int INTERRUPTED = 130;

  /** The time for nodes to report their volumes to the scheduler, or a failed start. */
  private static final Duration REPORT_GRACE = Duration.ofSeconds(5);

  private final CommandContext context;
  private final String service;
  private final DaemonPoller poller;
  private String lastReason = "";

  public JobTask(CommandContext context, String service) {
    this.context = context;
    this.service = service;
    poller = new DaemonPoller(context, "the job");
  }

  String service() {
    return service;
  }

  /** Returns the job's first task, once it has reached the state or a later one. */
  public Task await(TaskState state) throws IOException {
    return await(state, () -> false);
  }

  /** Like {@link #await(TaskState)}, but returns the task earlier if {@code givesUp}. */
  public Task await(TaskState state, BooleanSupplier givesUp) throws IOException {
    ObjectNode filters = Json.object();
    CommandContext.filter(filters, "service", service);
    while (true) {
      Task task =
          TaskJsonMappings.TASK
              .readResponses(
                  Task.class,
                  poller.get(CommandContext.filtered(RequestTarget.of("tasks"), filters)))
              .stream()
              .min(Comparator.comparingLong(each -> each.getMeta().getCreatedAt().getSeconds()))
              .orElse(Task.getDefaultInstance());
      TaskStatus status = task.getStatus();
      if (status.getStateValue() >= state.getNumber() || givesUp.getAsBoolean()) {
        return task;
      }
      if (!status.getErr().isEmpty() && !status.getErr().equals(lastReason)) {
        lastReason = status.getErr();
        context.warn(Printable.of("waiting: " + lastReason));
      }
      poller.pauseBriefly();
    }
  }

  /** Waits until the task has a node, or else returns why the scheduler finds none. */
  public Optional<String> awaitPlacement() throws IOException {
    Instant limit = poller.now().plus(REPORT_GRACE);
    Task task =
        await(TaskState.ASSIGNED, () -> !lastReason.isEmpty() && poller.now().isAfter(limit));
    return task.getStatus().getStateValue() < TaskState.ASSIGNED_VALUE
        ? Optional.of(lastReason)
        : Optional.empty();
  }

  /**
   * Returns the exit code for a task that has ended, and reports a failure that is not the
   * command's own.
   */
  public int exitCode(TaskStatus status) {
    int code = status.getContainer().getExitCode();
    if (status.getState() == TaskState.COMPLETE
        || (code != 0 && WireMarker.NON_ZERO_EXIT.isIn(status.getErr()))) {
      return code;
    }
    context.warn(
        Printable.of(
            "the job did not finish: "
                + (status.getErr().isEmpty() ? "it was stopped" : status.getErr())));
    return code == 0 ? ExecClient.NOT_RUN : code;
  }

  /** Gives the task some seconds to report its end, and then returns its status if it has ended. */
  public Optional<TaskStatus> reportedEnd() throws IOException {
    Instant limit = poller.now().plus(REPORT_GRACE);
    return Optional.of(await(TaskState.COMPLETE, () -> poller.now().isAfter(limit)).getStatus())
        .filter(status -> status.getStateValue() > TaskState.RUNNING_VALUE);
  }

  /** Removes the job, which stops it. */
  public void remove() throws IOException {
    try {
      var _ = poller.retry(() -> context.api().delete(RequestTarget.of("services", service)));
    } catch (DaemonErrorException e) {
      if (!e.notFound()) {
        throw e;
      }
    }
  }

  /** Makes Ctrl-C remove the job. */
  public InterruptHook removeOnInterrupt() {
    return InterruptHook.install(context.err(), this::removeAtExit, () -> INTERRUPTED);
  }

  private String removeAtExit() {
    try (ApiClient api = new ApiClient(context.api().endpoint())) {
      api.delete(RequestTarget.of("services", service));
      return "\nThe job was stopped and removed.\n";
    } catch (IOException e) {
      return "\nThe job may still run; remove it with 'swarm service rm " + service + "'.\n";
    }
  }
}
