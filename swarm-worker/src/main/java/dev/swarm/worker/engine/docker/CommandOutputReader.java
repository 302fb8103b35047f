package dev.swarm.worker.engine.docker;

import com.google.protobuf.ByteString;
import dev.swarm.core.docker.LogFrame;
import dev.swarm.worker.engine.TaskCommand.Output;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Decodes a command's output from Docker Engine's exec stream. Thread-safe. */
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
  private final Queue<Output> readAhead = new ArrayDeque<>(); // guarded by this
  private @Nullable IOException readAheadFailure; // guarded by this

  /**
   * Creates a reader.
   *
   * @param startFailed whether the stream has only the engine's error message. The engine sends it
   *     as standard output, where it would pass for data.
   */
  CommandOutputReader(InputStream in, boolean tty, boolean startFailed) {
    this.in = in;
    this.tty = tty;
    this.startFailed = startFailed;
  }

  synchronized Optional<Output> read() throws IOException {
    if (!readAhead.isEmpty()) {
      return Optional.of(readAhead.remove());
    }
    if (readAheadFailure != null) {
      throw readAheadFailure;
    }
    return decode();
  }

  /**
   * Buffers the output of a command that has exited. The engine silently discards what is still in
   * the command's pipes 2 s after the exit, which would truncate the output for a slow client.
   */
  synchronized void readRest() {
    try {
      for (int bytes = 0; bytes < READ_AHEAD_BYTES_MAX; ) {
        Optional<Output> next = decode();
        if (next.isEmpty()) {
          return;
        }
        readAhead.add(next.get());
        bytes += next.get().bytes().size() + FRAME_OVERHEAD_BYTES;
      }
    } catch (IOException e) {
      readAheadFailure = e;
    }
  }

  private Optional<Output> decode() throws IOException {
    try {
      return tty ? readTerminal() : LogFrame.read(in, FRAME_BYTES_MAX).map(this::output);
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

  private Output output(LogFrame frame) {
    return new Output(
        startFailed || frame.stream() == LogFrame.Stream.ERR, ByteString.copyFrom(frame.bytes()));
  }
}
