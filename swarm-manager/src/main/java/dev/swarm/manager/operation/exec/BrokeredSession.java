package dev.swarm.manager.operation.exec;

import dev.swarm.core.control.task.ExecTargets;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.model.wire.ExecProtocol;
import dev.swarm.manager.rpc.audit.AuditLog;
import dev.swarm.manager.rpc.stream.StreamPeer;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecOutput;
import dev.swarm.v1.ExecStart;
import dev.swarm.v1.ExecStarted;
import io.grpc.Status;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One exec session on the leader. Forwards messages between the client and the agent, enforces
 * their flow control windows, and writes the audit log. Confined to the broker's event loop.
 */
final class BrokeredSession {
  static final String OPERATION = "Exec/Run";

  final String id;
  final Task task;
  private final String nodeName;
  private final String caller;
  private final AuditLog audit;
  private final ExecStart start;
  private final StreamPeer<ExecOutput> client;
  private final Consumer<BrokeredSession> onEnd;
  private final Window input = new Window();
  private final Window output = new Window();
  private @Nullable StreamPeer<ExecInput> agent;
  private boolean started;
  private boolean outputEnded;
  private boolean ended;

  /** Counts the unacknowledged data messages of one direction. */
  private static final class Window {
    private int inFlight;

    boolean trySend() {
      return ++inFlight <= ExecProtocol.WINDOW;
    }

    boolean tryAcknowledge() {
      inFlight -= ExecProtocol.MESSAGES_PER_ACK;
      return inFlight >= 0;
    }
  }

  BrokeredSession(
      String id,
      Task task,
      String nodeName,
      String caller,
      AuditLog audit,
      ExecStart start,
      StreamPeer<ExecOutput> client,
      Consumer<BrokeredSession> onEnd) {
    this.id = id;
    this.task = task;
    this.nodeName = nodeName;
    this.caller = caller;
    this.audit = audit;
    this.start = start;
    this.client = client;
    this.onEnd = onEnd;
  }

  boolean isStarted() {
    return started;
  }

  boolean isForward() {
    return start.hasForward();
  }

  boolean isAttached() {
    return agent != null;
  }

  /** Connects the agent of {@code node}, if that node runs the task and has not attached yet. */
  boolean attach(NodeId node, StreamPeer<ExecInput> peer) {
    if (agent != null || !task.node().equals(node)) {
      return false;
    }
    agent = peer;
    // Logged before the node learns the command, so that no command runs without a log line.
    audit("requested");
    peer.send(ExecInput.newBuilder().setStart(start).build());
    return true;
  }

  void fromClient(ExecInput message) {
    if (ended) {
      return;
    }
    if (agent != null && started && isAllowed(message)) {
      agent.send(message);
    } else {
      fail(Status.INVALID_ARGUMENT, "the client violated the exec protocol");
    }
  }

  private boolean isAllowed(ExecInput message) {
    return switch (message.getKindCase()) {
      case STDIN, CLOSE_STDIN -> input.trySend();
      case RESIZE -> input.trySend() && ExecProtocol.problem(message.getResize()).isEmpty();
      case ACK -> output.tryAcknowledge();
      case START, KIND_NOT_SET -> false;
    };
  }

  void fromAgent(ExecOutput message) {
    if (ended) {
      return;
    }
    if (!isAllowed(message)) {
      fail(Status.ABORTED, "the node violated the exec protocol");
    } else if (message.hasError()) {
      fail(started ? Status.ABORTED : Status.FAILED_PRECONDITION, message.getError());
    } else if (message.hasStarted()) {
      started = true;
      ExecStarted where =
          ExecStarted.newBuilder()
              .setTaskId(task.id().value())
              .setNodeId(task.node().value())
              .build();
      client.send(ExecOutput.newBuilder().setStarted(where).build());
    } else {
      outputEnded |= message.hasCloseStdout();
      client.send(message);
      if (message.hasExitCode()) {
        end(Status.OK, ExecProtocol.outcome(start, message.getExitCode()));
      }
    }
  }

  private boolean isAllowed(ExecOutput message) {
    return switch (message.getKindCase()) {
      case STARTED -> !started;
      case STDOUT, STDERR -> started && !outputEnded && output.trySend();
      case CLOSE_STDOUT -> started && !outputEnded && isForward();
      case ACK -> input.tryAcknowledge();
      case EXIT_CODE -> started;
      case ERROR -> true;
      case ATTACH, KIND_NOT_SET -> false;
    };
  }

  /** Ends the session with an error, which names the task and its node. */
  void fail(Status status, String cause) {
    String why = Excerpt.of(cause, AgentMethod.ERROR_BYTES_MAX);
    String where = "task %s on node %s".formatted(ExecTargets.name(task), nodeName);
    String operation = ExecProtocol.operation(start) + (isForward() ? " to " : " in ") + where;
    String subject =
        isForward()
            ? "the connection to port %d of %s".formatted(start.getForward().getPort(), where)
            : operation;
    end(
        status.withDescription(
            (started ? subject + " was interrupted: " : "cannot " + operation + ": ") + why),
        (started ? "was interrupted (" : "failed (") + why + ")");
  }

  private void end(Status status, String outcome) {
    if (ended) {
      return;
    }
    ended = true;
    audit(outcome);
    client.close(status);
    Optional.ofNullable(agent).ifPresent(peer -> peer.close(status));
    onEnd.accept(this);
  }

  private void audit(String event) {
    audit.record(
        caller,
        OPERATION,
        ExecTargets.name(task),
        event,
        "session=%s node=%s %s".formatted(id, nodeName, ExecProtocol.auditFields(start))
            + (start.getRunAs().isEmpty() ? "" : " as=" + start.getRunAs()));
  }
}
