package dev.swarm.worker.agent.exec;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.model.wire.ExecProtocol;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecInvitation;
import dev.swarm.v1.ExecOutput;
import dev.swarm.v1.ExecStart;
import dev.swarm.v1.ExecStarted;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.TaskCommand;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the command of one exec session, and copies its input and output from and to the leader.
 * Each direction blocks its own thread, never the agent's event loop or connection.
 */
final class CommandRelay {
  private static final Logger LOG = LoggerFactory.getLogger(CommandRelay.class);
  private static final ExecInput END = ExecInput.getDefaultInstance();

  private final ExecInvitation invitation;
  private final Task task;
  private final Engine engine;
  private final Executor threads;

  /** Holds at most one window of messages, which the leader enforces. */
  private final BlockingQueue<ExecInput> inputs = new LinkedBlockingQueue<>();

  private final Semaphore credits = new Semaphore(ExecProtocol.WINDOW);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final StreamReceiver<ExecOutput> leader;

  CommandRelay(
      AgentLink link, ExecInvitation invitation, Task task, Engine engine, Executor threads) {
    this.invitation = invitation;
    this.task = task;
    this.engine = engine;
    this.threads = threads;
    leader = link.attachExec(new LeaderMessages());
  }

  void start() {
    send(ExecOutput.newBuilder().setAttach(invitation.getSessionId()).build());
    threads.execute(this::run);
  }

  private void run() {
    try {
      ExecInput first = inputs.take();
      if (first.hasStart() && !ended.isDone()) {
        audit("starts on this node", first.getStart());
        audit(execute(first.getStart()), first.getStart());
      }
    } catch (InterruptedException e) {
      leader.closed("the agent was interrupted");
      Thread.currentThread().interrupt();
    }
  }

  /** Runs the command to its end, and returns the outcome for the audit log. */
  private String execute(ExecStart start) throws InterruptedException {
    try {
      TaskCommand command = engine.exec(task, start).toCompletableFuture().join();
      // The leader ends the stream after an exit code or an error, too.
      var _ = ended.thenRunAsync(command::close, threads);
      send(ExecOutput.newBuilder().setStarted(ExecStarted.getDefaultInstance()).build());
      threads.execute(() -> copyInput(command));
      copyOutput(command);
      if (start.hasForward()) {
        send(ExecProtocol.OUTPUT_END);
      }
      int code = command.awaitExit();
      send(ExecOutput.newBuilder().setExitCode(code).build());
      return start.getDetach() || start.hasForward()
          ? ExecProtocol.outcome(start, code) + " on this node"
          : "exited on this node with code " + code;
    } catch (IOException | RuntimeException e) {
      String why =
          ended.isDone()
              ? "the session ended"
              : Excerpt.of(Reason.of(e), AgentMethod.ERROR_BYTES_MAX);
      send(ExecOutput.newBuilder().setError(why).build());
      return "ended on this node (" + why + ")";
    }
  }

  private void copyOutput(TaskCommand command) throws IOException, InterruptedException {
    int chunkBytes =
        invitation.getLargeOutput() ? ExecProtocol.OUTPUT_BYTES_MAX : ExecProtocol.CHUNK_BYTES_MAX;
    for (Optional<TaskCommand.Output> next = command.read();
        next.isPresent();
        next = command.read()) {
      ByteString bytes = next.get().bytes();
      for (int from = 0; from < bytes.size(); from += chunkBytes) {
        ByteString chunk = bytes.substring(from, Math.min(bytes.size(), from + chunkBytes));
        credits.acquire();
        if (ended.isDone()) {
          throw new IOException("the session ended");
        }
        ExecOutput.Builder message = ExecOutput.newBuilder();
        send((next.get().isStderr() ? message.setStderr(chunk) : message.setStdout(chunk)).build());
      }
    }
  }

  private void copyInput(TaskCommand command) {
    try {
      long consumed = 0;
      for (ExecInput input = inputs.take(); !ended.isDone(); input = inputs.take()) {
        deliver(input, command);
        if (++consumed % ExecProtocol.MESSAGES_PER_ACK == 0) {
          send(ExecProtocol.OUTPUT_ACK);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void deliver(ExecInput input, TaskCommand command) {
    try {
      switch (input.getKindCase()) {
        case STDIN -> command.write(input.getStdin());
        case CLOSE_STDIN -> command.closeInput();
        case RESIZE -> command.resize(input.getResize().getRows(), input.getResize().getColumns());
        case START, ACK, KIND_NOT_SET -> {}
      }
    } catch (IOException | RuntimeException e) {
      // A command may exit without reading its input. Its output and exit code still count.
      LOG.debug("discarding input for the command of an exec session: {}", Reason.of(e));
    }
  }

  private synchronized void send(ExecOutput message) {
    if (!ended.isDone()) {
      leader.next(message);
    }
  }

  private void audit(String event, ExecStart start) {
    LOG.info(
        "{}",
        Printable.of(
            "exec %s %s: caller=\"%s\" task=%s %s"
                .formatted(
                    invitation.getSessionId(),
                    event,
                    invitation.getCaller(),
                    task.getId(),
                    ExecProtocol.auditFields(start))));
  }

  private final class LeaderMessages implements StreamReceiver<ExecInput> {
    @Override
    public void next(ExecInput message) {
      if (message.hasAck()) {
        credits.release(ExecProtocol.MESSAGES_PER_ACK);
      } else {
        inputs.add(message);
      }
    }

    @Override
    public void closed(String cause) {
      ended.complete(null);
      // Wakes both threads.
      credits.release();
      inputs.add(END);
    }
  }
}
