package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.exec.ExecClient;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.core.base.docker.LogFrame;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.wire.LogCursor;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Prints the log of a job's only task, and returns its exit code. */
public final class JobFollower {

  private final CommandContext context;
  private final JobTask job;
  private final List<String> oldNodes;
  private final JobOutput out; // guarded by this
  private final JobOutput err; // guarded by this
  private long printed; // guarded by this

  /** {@code oldNodes} are the IDs of the nodes whose engines drop a long line's line break. */
  public JobFollower(CommandContext context, JobTask job, List<String> oldNodes) {
    this.oldNodes = oldNodes;
    this.context = context;
    this.job = job;
    out = new JobOutput(context.out());
    err = new JobOutput(context.err());
  }

  /** The input that arrives after the job has started. */
  public interface Input {
    /** Whether the job has missed any input. */
    boolean isMissed();

    /** Called once while the job runs. May block until the job ends. */
    default void deliver() throws IOException {}
  }

  /** Follows the job to its end. If it misses input, it is removed, and counts as failed. */
  public int follow(boolean remove, Input input) throws IOException {
    Task task = job.await(TaskState.RUNNING, input::isMissed);
    if (task.getStatus().getState() == TaskState.RUNNING) {
      try (InputStream live = context.api().stream(logs(task).with("follow", "1"))) {
        Thread.ofPlatform().daemon().name("job-logs").start(() -> printQuietly(live));
        input.deliver();
        task = job.await(TaskState.COMPLETE, input::isMissed);
      }
    }
    if (input.isMissed()) {
      job.remove();
      context.warn("the job was stopped and removed, because input arrived that it cannot receive");
      return ExecClient.NOT_RUN;
    }
    // A followed log does not show its end, so the rest comes from a second request.
    try (InputStream whole = context.api().stream(logs(task))) {
      print(whole);
    } catch (IOException e) {
      context.warn(
          Printable.of(
              "the job's output may be incomplete: %s; the job is kept for 'swarm service logs --raw %s'"
                  .formatted(Reason.of(e), job.service())));
      int code = job.exitCode(task.getStatus());
      return code == 0 ? ExecClient.NOT_RUN : code;
    }
    finishOutput(task);
    if (remove) {
      job.remove();
    }
    return job.exitCode(task.getStatus());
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

  private static RequestTarget logs(Task task) {
    return RequestTarget.of("tasks", task.getId(), "logs").with("stdout", "1").with("stderr", "1");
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
