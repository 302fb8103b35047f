package dev.swarm.worker.driver.docker;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.wire.ExecProtocol;
import dev.swarm.worker.engine.TaskCommand;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A TCP connection to a task's server, which an exec session carries like a command's streams. */
final class PortConnection implements TaskCommand {
  private static final Logger LOG = LoggerFactory.getLogger(PortConnection.class);

  /** A read of this size suggests a bulk transfer. Databases send in blocks of 8 KiB. */
  private static final int BULK_BYTES_MIN = 8 << 10;

  private static final long COALESCE_NANOS = 1_000_000;
  private static final long TASK_POLL_MILLIS = 500;

  private final SocketChannel server;
  private final BooleanSupplier taskRuns;
  private final ByteBuffer received = ByteBuffer.allocate(ExecProtocol.OUTPUT_BYTES_MAX);
  private final CompletableFuture<Void> inputEnded = new CompletableFuture<>();

  /** Takes over a connected, blocking channel. */
  PortConnection(SocketChannel server, BooleanSupplier taskRuns) throws IOException {
    this.taskRuns = taskRuns;
    this.server = server;
    server.setOption(StandardSocketOptions.TCP_NODELAY, true);
    // Until the input is complete, a close resets the connection, even if the daemon is killed.
    server.setOption(StandardSocketOptions.SO_LINGER, 0);
  }

  @Override
  public Optional<Output> read() throws IOException {
    // Every message wakes several threads on its way, so bulk data collects for a full one.
    if (received.position() >= BULK_BYTES_MIN && received.position() < received.capacity()) {
      LockSupport.parkNanos(COALESCE_NANOS);
    }
    if (server.read(received.clear()) >= 0) {
      return Optional.of(new Output(false, ByteString.copyFrom(received.flip())));
    }
    // The kernel reports a reset only once. If a write has received it, a read sees a regular end.
    if (inputEnded.isCompletedExceptionally()) {
      awaitInputEnd();
    }
    return Optional.empty();
  }

  @Override
  public void write(ByteString bytes) throws IOException {
    try {
      for (ByteBuffer rest = bytes.asReadOnlyByteBuffer(); rest.hasRemaining(); ) {
        var _ = server.write(rest);
      }
    } catch (IOException e) {
      inputEnded.completeExceptionally(e);
      throw e;
    }
  }

  @Override
  public void closeInput() throws IOException {
    try {
      server.setOption(StandardSocketOptions.SO_LINGER, -1);
      server.shutdownOutput();
    } finally {
      inputEnded.complete(null);
    }
  }

  @Override
  public void resize(int rows, int columns) {}

  /** Waits for the client, because a server that has ended its output may still read. */
  @Override
  public int awaitExit() throws IOException {
    awaitInputEnd();
    return 0;
  }

  /** Also ends with the task, whose network namespace an open socket would keep. */
  private void awaitInputEnd() throws IOException {
    try {
      while (!inputEndsSoon() && taskRuns.getAsBoolean()) {
        // An idle client may keep its connection for hours.
      }
    } catch (ExecutionException e) {
      throw new IOException(Reason.of(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("stopped waiting for the client");
    }
  }

  private boolean inputEndsSoon() throws ExecutionException, InterruptedException {
    try {
      inputEnded.get(TASK_POLL_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }

  @Override
  public void close() {
    inputEnded.completeExceptionally(new IOException("the connection was closed"));
    try {
      server.close();
    } catch (IOException e) {
      LOG.debug("cannot close a forwarded connection: {}", Reason.of(e));
    }
  }
}
