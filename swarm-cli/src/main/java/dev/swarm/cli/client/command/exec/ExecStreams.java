package dev.swarm.cli.client.command.exec;

import dev.swarm.cli.connection.ExecFrame;
import dev.swarm.cli.connection.UpgradedConnection;
import dev.swarm.cli.terminal.Terminal;
import dev.swarm.core.base.io.Reason;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/** Connects the client's standard streams and terminal size to an exec session. */
final class ExecStreams {
  /** The code with which a shell reports a command that SIGPIPE ended. */
  private static final int BROKEN_PIPE = 141;

  private static final int READ_BYTES = 256 << 10;

  /** The engine's error, which takes the place of the command's output. */
  private static final String PROGRAM_MISSING =
      "(?s)OCI runtime exec failed.*exec: .*(not found|no such file).*";

  private final UpgradedConnection connection;
  private final InputStream frames;
  private final byte[] fullPayload = new byte[ExecFrame.PAYLOAD_BYTES_MAX];
  private boolean hasOutput;
  private boolean programMissing;
  private volatile Optional<IOException> inputFailure = Optional.empty();

  ExecStreams(UpgradedConnection connection) {
    this.connection = connection;
    frames = new BufferedInputStream(connection.input(), READ_BYTES);
  }

  /** Sends {@code in} to the command, on another thread. */
  void forwardInput(InputStream in) {
    Thread.ofPlatform().daemon().name("exec-stdin").start(() -> copyInput(in));
  }

  private void copyInput(InputStream in) {
    byte[] buffer = new byte[ExecFrame.PAYLOAD_BYTES_MAX];
    try {
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        if (count > 0 && !send(new ExecFrame(ExecFrame.Type.STDIN, Arrays.copyOf(buffer, count)))) {
          return;
        }
      }
      send(new ExecFrame(ExecFrame.Type.STDIN, new byte[0]));
    } catch (IOException e) {
      abort(new IOException("cannot read standard input: " + Reason.of(e), e));
    }
  }

  /** Ends the session, so that the command cannot mistake partial input for all of it. */
  private void abort(IOException why) {
    inputFailure = Optional.of(why);
    try {
      connection.close();
    } catch (IOException e) {
      why.addSuppressed(e);
    }
  }

  /** Sends the terminal's size whenever it changes. */
  void forwardResizes() {
    Terminal.current().onResize(this::sendSize);
  }

  /** Synchronized, so that the last size that is sent is also the latest. */
  private synchronized void sendSize() {
    Terminal.Size size = Terminal.current().size();
    send(ExecFrame.ofIntegers(ExecFrame.Type.RESIZE, size.rows(), size.columns()));
  }

  /** Returns false if the session has ended; {@link #copyOutput} then reports why. */
  private boolean send(ExecFrame frame) {
    try {
      connection.write(frame.encoded());
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Copies the command's output until it exits, and returns its exit code. */
  int copyOutput(PrintStream out, PrintStream err) throws IOException {
    while (true) {
      ExecFrame frame = next();
      switch (frame.type()) {
        case STDOUT, STDERR -> {
          noteOutput(frame);
          PrintStream to = frame.type() == ExecFrame.Type.STDOUT ? out : err;
          to.write(frame.payload(), 0, frame.payload().length);
          // Also flushes.
          if (to.checkError()) {
            return BROKEN_PIPE;
          }
        }
        case EXIT -> {
          return frame.integers(1)[0];
        }
        case ERROR -> throw new IOException(new String(frame.payload(), StandardCharsets.UTF_8));
        case STDIN, RESIZE, CLOSE_STDOUT ->
            throw new IOException("the daemon sent an unexpected exec frame");
      }
    }
  }

  private void noteOutput(ExecFrame frame) {
    if (!hasOutput && frame.payload().length > 0) {
      hasOutput = true;
      programMissing =
          frame.type() == ExecFrame.Type.STDERR
              && new String(frame.payload(), StandardCharsets.UTF_8).matches(PROGRAM_MISSING);
    }
  }

  /** Returns whether the output was the engine's error that the container lacks the program. */
  boolean isProgramMissing() {
    return programMissing;
  }

  private ExecFrame next() throws IOException {
    try {
      return ExecFrame.read(frames, fullPayload)
          .orElseThrow(() -> new IOException("the daemon closed the connection"));
    } catch (IOException e) {
      throw inputFailure.orElse(new IOException("exec was interrupted: " + Reason.of(e), e));
    }
  }
}
