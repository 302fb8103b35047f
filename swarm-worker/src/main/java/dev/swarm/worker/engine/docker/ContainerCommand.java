package dev.swarm.worker.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import dev.swarm.core.port.Reason;
import dev.swarm.core.retry.Backoff;
import dev.swarm.v1.ExecStart;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.TaskCommand;
import dev.swarm.worker.engine.TaskCommand.Output;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A command in a task's container, run through Docker Engine's exec API. The request overrides
 * nothing, so the command gets the container's user, environment, limits and namespaces.
 */
final class ContainerCommand implements TaskCommand {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerCommand.class);
  private static final Backoff POLLS = new Backoff(Duration.ofMillis(5), Duration.ofMillis(500));
  private static final Duration EXIT_POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration LATE_ANSWER = Duration.ofMillis(400);
  private static final byte CTRL_D = 4;

  /**
   * The engine always has a key sequence that detaches from a terminal, and withholds its first key
   * until the next arrives. The default starts with Ctrl-P, which shells use.
   */
  private static final String DETACH_KEYS = "ctrl-@,ctrl-^,ctrl-_,ctrl-],ctrl-^,ctrl-_,ctrl-@";

  private final EngineApi api;
  private final String path;
  private final boolean tty;
  private final EngineConnection connection;
  private final Optional<ContainerProcess> process;
  private final CommandOutputReader output;
  private volatile int exitCode;
  private volatile boolean exited;
  private volatile boolean closed;

  private ContainerCommand(
      EngineApi api, String path, boolean tty, EngineConnection connection, String containerId)
      throws IOException {
    this.api = api;
    this.path = path;
    this.tty = tty;
    this.connection = connection;
    JsonNode state = await(now -> now.path("Pid").asLong() > 0 || hasExited(now));
    long pid = state.path("Pid").asLong();
    int code = state.path("ExitCode").asInt();
    output =
        new CommandOutputReader(connection.input(), tty, pid == 0 && (code == 126 || code == 127));
    process = hasExited(state) ? Optional.empty() : ContainerProcess.find(pid, containerId);
  }

  /** Starts a command, and waits until it runs or the engine has failed to start it. */
  static TaskCommand start(EngineApi api, Executor threads, String containerId, ExecStart start) {
    boolean tty = start.hasTerminal();
    ObjectNode options = EngineApi.JSON.createObjectNode().put("Tty", tty);
    if (tty) {
      options
          .putArray("ConsoleSize")
          .add(start.getTerminal().getRows())
          .add(start.getTerminal().getColumns());
    }
    ObjectNode create =
        options
            .deepCopy()
            .put("AttachStdin", start.getStdin())
            .put("AttachStdout", true)
            .put("AttachStderr", true)
            .put("DetachKeys", DETACH_KEYS);
    ContainerCreateRequest.strings(create, "Cmd", start.getCommandList());
    String path =
        "/exec/" + api.post("/containers/" + containerId + "/exec", create).path("Id").asText();
    ContainerCommand command;
    try {
      EngineConnection connection =
          EngineConnection.hijack(api.address(), path + "/start", options);
      try {
        command = new ContainerCommand(api, path, tty, connection, containerId);
      } catch (IOException | RuntimeException e) {
        connection.close();
        throw e;
      }
    } catch (IOException e) {
      throw new EngineException(Reason.of(e), e);
    }
    // Engines before 23.0 ignore ConsoleSize.
    command.resize(start.getTerminal().getRows(), start.getTerminal().getColumns());
    threads.execute(() -> command.readAheadOnExit(threads));
    return command;
  }

  private void readAheadOnExit(Executor threads) {
    try {
      for (boolean ended = false; !ended && !closed; ) {
        Thread.sleep(EXIT_POLL_INTERVAL);
        if (!output.isWaiting()) {
          ended =
              process.isPresent()
                  ? output.readAhead(() -> !process.get().isAlive())
                  : readAheadUnlessRunning(threads);
        }
      }
      // The engine forgets the exit code after some minutes, and the reader may take longer.
      var unused = awaitExit();
    } catch (IOException | RuntimeException e) {
      LOG.debug("cannot read a command's exit code in advance: {}", Reason.of(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Asks the engine, if the process is not visible to this daemon. Newer engines delay the answer
   * while they wait for a finished command's output, so a late answer also counts as an exit.
   */
  private boolean readAheadUnlessRunning(Executor threads) throws InterruptedException {
    CompletableFuture<Boolean> running =
        CompletableFuture.supplyAsync(() -> !hasExited(api.get(path + "/json")), threads)
            .exceptionally(error -> false);
    Thread.sleep(LATE_ANSWER);
    return output.readAhead(() -> !running.getNow(false));
  }

  private static boolean hasExited(JsonNode state) {
    return !state.path("Running").asBoolean() && state.path("ExitCode").isNumber();
  }

  private JsonNode await(Predicate<JsonNode> condition) throws IOException {
    for (Duration pause = POLLS.first(); !closed; pause = POLLS.after(pause)) {
      JsonNode state = api.get(path + "/json");
      if (condition.test(state)) {
        return state;
      }
      try {
        Thread.sleep(pause);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    throw new InterruptedIOException("stopped waiting for the command");
  }

  @Override
  public Optional<Output> read() throws IOException {
    return output.read();
  }

  @Override
  public void write(ByteString bytes) throws IOException {
    connection.write(bytes.asReadOnlyByteBuffer());
  }

  @Override
  public void closeInput() throws IOException {
    if (tty) {
      // With a terminal, a half-close makes the engine drop the remaining output.
      connection.write(ByteBuffer.wrap(new byte[] {CTRL_D}));
    } else {
      connection.closeOutput();
    }
  }

  @Override
  public void resize(int rows, int columns) {
    if (tty) {
      try {
        api.post(path + "/resize?h=" + rows + "&w=" + columns);
      } catch (ApiException e) {
        LOG.debug("cannot resize the terminal of a command that may have exited: {}", e.text());
      }
    }
  }

  @Override
  public int awaitExit() throws IOException {
    try {
      if (!exited) {
        exitCode = await(ContainerCommand::hasExited).path("ExitCode").asInt();
        exited = true;
      }
      return exitCode;
    } catch (ApiException e) {
      // The engine answers with these if the container was removed or has stopped.
      boolean gone = e.status() == 404 || e.status() == 409;
      throw new IOException(gone ? "the task stopped" : e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    closed = true;
    // Stop the command first, so that it cannot mistake the disconnect for the end of its input.
    if (!exited) {
      process.ifPresent(ContainerProcess::stop);
    }
    connection.close();
  }
}
