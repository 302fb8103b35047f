package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.core.docker.LogFrame;
import dev.swarm.core.model.WireMarker;
import dev.swarm.core.port.Reason;
import dev.swarm.core.text.Printable;
import dev.swarm.core.wire.LogCursor;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Prints the output of a job's only task, and returns its exit code. */
public final class JobFollower {
  private static final int NOT_RUN = 125;
  private static final int INTERRUPTED = 130;

  private final CommandContext context;
  private final String service;
  private final DaemonPoller poller;
  private final List<String> oldNodes;
  private final JobOutput out; // guarded by this
  private final JobOutput err; // guarded by this
  private long printed; // guarded by this
  private String lastReason = "";

  /** {@code oldNodes} are the IDs of the nodes whose engines drop a long line's line break. */
  public JobFollower(CommandContext context, String service, List<String> oldNodes) {
    this.oldNodes = oldNodes;
    this.context = context;
    this.service = service;
    out = new JobOutput(context.out());
    err = new JobOutput(context.err());
    poller = new DaemonPoller(context, "the job");
  }

  /** Ctrl-C always removes the job, which stops it. */
  public int follow(boolean remove) throws IOException {
    try (InterruptHook _ =
        InterruptHook.install(context.err(), this::removeOnInterrupt, () -> INTERRUPTED)) {
      Task task = await(TaskState.RUNNING);
      if (task.getStatus().getState() == TaskState.RUNNING) {
        try (InputStream live = context.api().stream(logs(task).with("follow", "1"))) {
          Thread.ofPlatform().daemon().name("job-logs").start(() -> printQuietly(live));
          task = await(TaskState.COMPLETE);
        }
      }
      // A followed log does not show its end, so the rest comes from a second request.
      try (InputStream whole = context.api().stream(logs(task))) {
        print(whole);
      } catch (IOException e) {
        context.warn(
            Printable.of(
                "the job's output may be incomplete: %s; the job is kept for 'swarm service logs --raw %s'"
                    .formatted(Reason.of(e), service)));
        int code = exitCode(task.getStatus());
        return code == 0 ? NOT_RUN : code;
      }
      finishOutput(task);
      if (remove) {
        context.api().delete(RequestTarget.of("services", service));
      }
      return exitCode(task.getStatus());
    }
  }

  private synchronized void finishOutput(Task task) {
    String driver = task.getSpec().getLogDriver().getName();
    boolean jsonFile = Set.of("", "json-file").contains(driver);
    // An engine serves the logs of its other drivers from a cache that uses the local driver.
    if (oldNodes.contains(task.getNodeId()) && !jsonFile && !driver.equals("journald")) {
      out.restoreFinalLineBreak();
      err.restoreFinalLineBreak();
      if (out.endsInLongLine()) {
        context.warn(
            "the job's output may "
                + (out.isBinary() ? "lack a" : "have an extra")
                + " final line break: its last line exceeds 16 KiB, and the node's engine does not"
                + " report how such a line ends; upgrade to Docker Engine 23 or later");
      }
    }
    if (out.hasReplacementCharacter() && jsonFile) {
      context.warn(
          "the job's output may be corrupt: it contains U+FFFD, which the log driver json-file"
              + " writes in place of binary data; give the service the log driver local");
    }
  }

  private String removeOnInterrupt() {
    try (ApiClient api = new ApiClient(context.api().endpoint())) {
      api.delete(RequestTarget.of("services", service));
      return "\nThe job was stopped and removed.\n";
    } catch (IOException e) {
      return "\nThe job may still run; remove it with 'swarm service rm " + service + "'.\n";
    }
  }

  private int exitCode(TaskStatus status) {
    int code = status.getContainer().getExitCode();
    if (status.getState() == TaskState.COMPLETE
        || (code != 0 && WireMarker.NON_ZERO_EXIT.isIn(status.getErr()))) {
      return code;
    }
    context.warn(
        Printable.of(
            "the job did not finish: "
                + (status.getErr().isEmpty() ? "it was stopped" : status.getErr())));
    return code == 0 ? NOT_RUN : code;
  }

  private static RequestTarget logs(Task task) {
    return RequestTarget.of("tasks", task.getId(), "logs").with("stdout", "1").with("stderr", "1");
  }

  /** Returns the job's first task, once it has reached the state or a later one. */
  private Task await(TaskState state) throws IOException {
    ObjectNode filters = Json.object();
    CommandContext.filter(filters, "service", service);
    while (true) {
      Optional<Task> task =
          TaskJsonMappings.TASK
              .readResponses(
                  Task.class,
                  poller.get(CommandContext.filtered(RequestTarget.of("tasks"), filters)))
              .stream()
              .min(Comparator.comparingLong(each -> each.getMeta().getCreatedAt().getSeconds()));
      TaskStatus status = task.map(Task::getStatus).orElse(TaskStatus.getDefaultInstance());
      if (status.getStateValue() >= state.getNumber()) {
        return task.orElseThrow();
      }
      if (!status.getErr().isEmpty() && !status.getErr().equals(lastReason)) {
        lastReason = status.getErr();
        context.warn(Printable.of("waiting: " + lastReason));
      }
      poller.pause();
    }
  }

  private void printQuietly(InputStream log) {
    try {
      print(log);
    } catch (IOException e) {
      // The second request prints what is missing.
    }
  }

  /** Prints the frames that no other reader has printed. */
  private void print(InputStream log) throws IOException {
    long number = 0;
    for (Optional<LogFrame> frame = LogFrame.read(log, LogFrame.BYTES_MAX);
        frame.isPresent();
        frame = LogFrame.read(log, LogFrame.BYTES_MAX)) {
      if (frame.get().stream() == LogFrame.Stream.ERR) {
        // Only this response has the agent's notice, so counting it would skip a frame of the next.
        String line = new String(frame.get().bytes(), StandardCharsets.UTF_8);
        if (line.startsWith(LogCursor.GAP_PREFIX)) {
          throw new IOException("the node could not read the log " + line.strip());
        }
      }
      print(frame.get(), ++number);
    }
  }

  private synchronized void print(LogFrame frame, long number) {
    if (number > printed) {
      printed = number;
      (frame.stream() == LogFrame.Stream.ERR ? err : out).write(frame.bytes());
    }
  }
}
