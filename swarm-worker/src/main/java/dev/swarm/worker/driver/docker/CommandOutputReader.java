package dev.swarm.worker.driver.docker;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.swarm.core.base.docker.LogFrame;
import dev.swarm.core.model.wire.ExecProtocol;
import dev.swarm.worker.engine.TaskCommand.Output;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketException;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a command's output from Docker Engine's exec stream. One thread reads, and another may
 * read ahead.
 */
final class CommandOutputReader {
  private static final int FRAME_BYTES_MAX = 1 << 20;
  private static final int TERMINAL_BUFFER_BYTES = 32 << 10;

  /** More than the engine's buffers and pipes hold for both streams. */
  private static final int READ_AHEAD_BYTES_MAX = 6 << 20;

  /** Counted for each buffered frame, so that tiny frames cannot exceed the limit. */
  private static final int FRAME_OVERHEAD_BYTES = 64;

  private final InputStream in;
  private final boolean tty;
  private final boolean startFailed;
  private final Queue<Output> readAhead = new ConcurrentLinkedQueue<>();
  private final AtomicInteger readAheadBytes = new AtomicInteger();

  /** Fair, so that reading ahead never withholds output from a waiting reader. */
  private final ReentrantLock decoding = new ReentrantLock(true);

  private @Nullable IOException readAheadFailure; // guarded by decoding

  /**
   * Creates a reader.
   *
   * @param in must support {@link InputStream#mark}
   * @param startFailed whether the stream has only the engine's error message. The engine sends it
   *     as standard output, where it would pass for data.
   */
  CommandOutputReader(InputStream in, boolean tty, boolean startFailed) {
    this.in = in;
    this.tty = tty;
    this.startFailed = startFailed;
  }

  Optional<Output> read() throws IOException {
    if (readAhead.isEmpty()) {
      decoding.lock();
      try {
        if (readAhead.isEmpty()) {
          if (readAheadFailure != null) {
            throw readAheadFailure;
          }
          return decode();
        }
      } finally {
        decoding.unlock();
      }
    }
    Output next = readAhead.poll();
    if (next == null) {
      return read(); // the session has ended, and another thread discards the output
    }
    readAheadBytes.addAndGet(-size(next));
    return Optional.of(next);
  }

  /** Returns whether the reader is waiting for the engine, so that no output is backed up. */
  boolean isWaiting() {
    return decoding.isLocked();
  }

  /**
   * Buffers the output of a command that has exited, until the buffer is full or {@code wanted}
   * turns false. The engine silently discards what is still in the command's pipes 2 s after the
   * exit, which would truncate the output for a slow client.
   *
   * @return whether the output has ended
   */
  boolean readAhead(BooleanSupplier wanted) {
    while (readAheadBytes.get() < READ_AHEAD_BYTES_MAX && wanted.getAsBoolean()) {
      decoding.lock();
      try {
        Optional<Output> next = decode();
        if (next.isEmpty()) {
          return true;
        }
        readAheadBytes.addAndGet(size(next.get()));
        readAhead.add(next.get());
      } catch (IOException e) {
        readAheadFailure = e;
        return true;
      } finally {
        decoding.unlock();
      }
    }
    return false;
  }

  private static int size(Output output) {
    return output.bytes().size() + FRAME_OVERHEAD_BYTES;
  }

  private Optional<Output> decode() throws IOException {
    try {
      return tty ? readTerminal() : readFrames();
    } catch (SocketException e) {
      // The engine resets the connection, after all output, if the command left input unread.
      return Optional.empty();
    }
  }

  private Optional<Output> readTerminal() throws IOException {
    byte[] buffer = new byte[TERMINAL_BUFFER_BYTES];
    int count = in.read(buffer);
    return count < 0
        ? Optional.empty()
        : Optional.of(new Output(startFailed, ByteString.copyFrom(buffer, 0, count)));
  }

  /**
   * Waits for one frame, and appends those of the same stream that have already arrived. Bulk
   * output thus travels in full messages, and interactive output is never delayed.
   */
  private Optional<Output> readFrames() throws IOException {
    LogFrame first = LogFrame.read(in, FRAME_BYTES_MAX).orElse(null);
    if (first == null) {
      return Optional.empty();
    }
    ByteString bytes = UnsafeByteOperations.unsafeWrap(first.bytes());
    while (LogFrame.hasArrived(in, first.stream(), ExecProtocol.OUTPUT_BYTES_MAX - bytes.size())) {
      LogFrame next = LogFrame.read(in, FRAME_BYTES_MAX).orElseThrow();
      bytes = bytes.concat(UnsafeByteOperations.unsafeWrap(next.bytes()));
    }
    return Optional.of(new Output(startFailed || first.stream() == LogFrame.Stream.ERR, bytes));
  }
}
