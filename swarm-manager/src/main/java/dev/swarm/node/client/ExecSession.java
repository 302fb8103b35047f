package dev.swarm.node.client;

import com.google.protobuf.ByteString;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.wire.ExecProtocol;
import dev.swarm.host.grpc.GrpcStatusText;
import dev.swarm.manager.rpc.tls.CallingUser;
import dev.swarm.v1.ExecGrpc;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecOutput;
import dev.swarm.v1.ExecStarted;
import dev.swarm.v1.TerminalSize;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A command that runs in a task, started by {@link SwarmClient#exec}. At most 256 KiB of input and
 * 1 MiB of output are buffered, so a command with much input and output needs one thread that
 * writes {@link #stdin} and another that calls {@link #transferTo}. Any thread may close the
 * session.
 */
@PublicApi
public final class ExecSession implements AutoCloseable {
  private static final ExecOutput END = ExecOutput.getDefaultInstance();

  private final ClientCall<ExecInput, ExecOutput> call;

  /** Holds at most one window of data, which the leader enforces. */
  private final BlockingQueue<ExecOutput> outputs = new LinkedBlockingQueue<>();

  private final Semaphore credits = new Semaphore(ExecProtocol.WINDOW);
  private final OutputStream stdin = new Stdin();
  private final Object sending = new Object();
  private boolean closed; // guarded by sending
  private long consumed; // on the thread that reads the output
  private byte[] buffer = {}; // on the same thread
  private volatile @Nullable Status end;
  private volatile ExecStarted started = ExecStarted.getDefaultInstance();

  private ExecSession(ClientCall<ExecInput, ExecOutput> call) {
    this.call = call;
  }

  static ExecSession open(RetryingManagerConnection connection, ExecRequest request) {
    ExecSession session;
    // A caller that is itself serving an RPC must not propagate that RPC's cancellation.
    Context detached = CallingUser.detached();
    Context callers = detached.attach();
    try {
      session =
          new ExecSession(
              connection
                  .channel()
                  .newCall(
                      ExecGrpc.getRunMethod(), CallOptions.DEFAULT.withExecutor(Runnable::run)));
      session.call.start(session.new LeaderMessages(), new Metadata());
    } catch (StatusRuntimeException e) {
      throw startFailure(e.getStatus());
    } finally {
      detached.detach(callers);
    }
    try {
      session.call.request(Integer.MAX_VALUE);
      session.send(ExecInput.newBuilder().setStart(request.start()).build());
      session.awaitStart(connection);
      return session;
    } catch (RuntimeException e) {
      session.close();
      if (e instanceof InvalidRequestException && ExecProtocol.needsTaskAccess(request.start())) {
        // An older leader only misses the command.
        connection.require(ClusterFeature.TASK_ACCESS, "forward a port or start a debug container");
      }
      throw e;
    }
  }

  private void awaitStart(RetryingManagerConnection connection) {
    ExecOutput first;
    try {
      first =
          outputs.poll(
              connection.deadline().timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw RetryingManagerConnection.interrupted(e);
    }
    if (first == null) {
      throw connection.unavailable(
          Status.DEADLINE_EXCEEDED.withDescription("the command has not started"));
    }
    if (!first.hasStarted()) {
      throw startFailure(Objects.requireNonNullElse(end, Status.UNKNOWN));
    }
    started = first.getStarted();
  }

  private static SwarmException startFailure(Status status) {
    return status.getCode() == Status.Code.ABORTED || RetryingManagerConnection.isTransient(status)
        ? unavailable(
            Objects.requireNonNullElse(status.getDescription(), "cannot reach the leader"))
        : RetryingManagerConnection.translate(status);
  }

  private static UnavailableException unavailable(String why) {
    return new UnavailableException(
        why, Status.UNAVAILABLE.withDescription(why).asRuntimeException());
  }

  /** Returns the ID of the task in which the command runs. */
  public String taskId() {
    return started.getTaskId();
  }

  /** Returns the ID of the task's node. */
  public String nodeId() {
    return started.getNodeId();
  }

  /**
   * Returns the command's standard input, which is unbuffered. A write blocks while the command
   * does not read, and fails after the session has ended. Without {@link ExecRequest#withStdin},
   * the command receives nothing.
   */
  public OutputStream stdin() {
    return stdin;
  }

  /**
   * Changes the size of the command's terminal, after all earlier input.
   *
   * @throws IOException if the session has ended
   */
  public void resize(int rows, int columns) throws IOException {
    TerminalSize size = TerminalSize.newBuilder().setRows(rows).setColumns(columns).build();
    ExecProtocol.problem(size)
        .ifPresent(problem -> {
          throw new IllegalArgumentException(problem);
        });
    sendData(ExecInput.newBuilder().setResize(size).build());
  }

  /**
   * Copies the command's output until the command exits, and flushes after each write. Call it
   * once.
   *
   * @return the command's exit code
   * @throws IOException if a write to either stream fails
   * @throws UnavailableException if the session ends before the command exits, for example because
   *     the leader changed
   */
  public int transferTo(OutputStream stdout, OutputStream stderr) throws IOException {
    Arguments.notNull("stdout", stdout, "stderr", stderr);
    while (true) {
      ExecOutput output;
      try {
        output = outputs.take();
      } catch (InterruptedException e) {
        throw RetryingManagerConnection.interrupted(e);
      }
      switch (output.getKindCase()) {
        case STDOUT -> copy(output.getStdout(), stdout);
        case STDERR -> copy(output.getStderr(), stderr);
        case CLOSE_STDOUT -> stdout.close(); // only for a forwarded port
        case EXIT_CODE -> {
          return output.getExitCode();
        }
        default -> {
          outputs.add(END);
          throw interruption();
        }
      }
    }
  }

  private void copy(ByteString bytes, OutputStream to) throws IOException {
    // ByteString.writeTo would allocate a copy of each message.
    if (buffer.length < bytes.size()) {
      buffer = new byte[bytes.size()];
    }
    bytes.copyTo(buffer, 0);
    to.write(buffer, 0, bytes.size());
    to.flush();
    if (++consumed % ExecProtocol.MESSAGES_PER_ACK == 0) {
      send(ExecProtocol.INPUT_ACK);
    }
  }

  private UnavailableException interruption() {
    Status status = Objects.requireNonNullElse(end, Status.UNKNOWN);
    return unavailable(
        switch (status.getCode()) {
          case UNAVAILABLE, UNKNOWN, OK ->
              "exec was interrupted: the leader changed or cannot be reached (%s)"
                  .formatted(GrpcStatusText.of(status));
          default -> Objects.requireNonNullElse(status.getDescription(), "exec was interrupted");
        });
  }

  private void sendData(ExecInput message) throws IOException {
    try {
      credits.acquire();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while sending input to the command");
    }
    if (end != null) {
      credits.release();
      throw new IOException("the exec session has ended");
    }
    send(message);
  }

  private void send(ExecInput message) {
    synchronized (sending) {
      if (!closed && end == null) {
        call.sendMessage(message);
      }
    }
  }

  /** Ends the session. The node stops the command if it is still running. */
  @Override
  public void close() {
    synchronized (sending) {
      closed = true;
      call.cancel("the exec session was closed", null);
    }
  }

  private final class LeaderMessages extends ClientCall.Listener<ExecOutput> {
    @Override
    public void onMessage(ExecOutput message) {
      if (message.hasAck()) {
        credits.release(ExecProtocol.MESSAGES_PER_ACK);
      } else {
        outputs.add(message);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end = status;
      // Wakes the reader and any writer.
      outputs.add(END);
      credits.release();
    }
  }

  private final class Stdin extends OutputStream {
    private boolean finished;

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      Objects.checkFromIndexSize(offset, length, bytes.length);
      if (finished) {
        throw new IOException("the command's standard input is closed");
      }
      for (int done = 0; done < length; ) {
        int size = Math.min(length - done, ExecProtocol.CHUNK_BYTES_MAX);
        ByteString chunk = ByteString.copyFrom(bytes, offset + done, size);
        sendData(ExecInput.newBuilder().setStdin(chunk).build());
        done += size;
      }
    }

    @Override
    public void close() throws IOException {
      if (!finished && end == null) {
        finished = true;
        sendData(ExecInput.newBuilder().setCloseStdin(true).build());
      }
    }
  }
}
