package dev.swarm.worker.engine;

import com.google.protobuf.ByteString;
import dev.swarm.core.PublicApi;
import java.io.IOException;
import java.util.Optional;

/**
 * A command that {@link Engine#exec} started in a task. Methods may block. One thread reads the
 * output, another writes the input, and any thread may call {@link #close}.
 */
@PublicApi
public interface TaskCommand extends AutoCloseable {
  /** A part of the command's standard output or standard error. */
  record Output(boolean isStderr, ByteString bytes) {}

  /** Waits for more output. Returns empty at the end of the output. */
  Optional<Output> read() throws IOException;

  /** Writes to the command's standard input. */
  void write(ByteString bytes) throws IOException;

  /** Signals the end of the standard input. */
  void closeInput() throws IOException;

  /** Changes the size of the command's terminal, if it has one. */
  void resize(int rows, int columns) throws IOException;

  /** Waits for the command's exit code. Called after the end of the output. */
  int awaitExit() throws IOException;

  /** Stops the command if it is still running, and makes all blocked calls return. */
  @Override
  void close();
}
