package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import dev.swarm.core.base.io.Backoff;
import dev.swarm.core.base.io.Reason;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process in a task's container: a command that Docker Engine's exec API runs with the
 * container's limits and namespaces, or the container's main process.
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
  private final Optional<Runnable> stopContainer;
  private final Supplier<JsonNode> state;
  private volatile int exitCode;
  private volatile boolean exited;
  private volatile boolean closed;

  private ContainerCommand(
      EngineApi api,
      String path,
      boolean tty,
      EngineConnection connection,
      String containerId,
      Optional<MainProcess> main)
      throws IOException {
    this.api = api;
    this.path = path;
    this.tty = tty;
    this.connection = connection;
    stopContainer = main.map(MainProcess::stop);
    state = main.map(MainProcess::state).orElse(() -> api.get(path + "/json"));
    JsonNode first = await(now -> now.path("Pid").asLong() > 0 || hasExited(now));
    long pid = first.path("Pid").asLong();
    int code = first.path("ExitCode").asInt();
    output =
        main.map(MainProcess::output)
            .orElseGet(() ->
                new CommandOutputReader(
                    connection.input(), tty, pid == 0 && (code == 126 || code == 127)));
    process = hasExited(first) ? Optional.empty() : ContainerProcess.find(pid, containerId);
  }

  private record MainProcess(CommandOutputReader output, Runnable stop, Supplier<JsonNode> state) {}

  /**
   * Connects to a container's main process. If it has yet to start, no output is lost.
   *
   * @param launch returns once the container has started
   * @param stop returns once the container has stopped
   * @param state returns the container's current {@code State}
   */
  static TaskCommand attach(
      EngineApi api,
      Executor threads,
      String containerId,
      ExecStart start,
      Runnable launch,
      Runnable stop,
      Supplier<JsonNode> state) {
    String path = "/containers/" + containerId;
    String request =
        "%s/attach?stream=1&stdout=1&stderr=1&stdin=%b&detachKeys=%s"
            .formatted(path, start.getStdin(), EngineApi.escape(DETACH_KEYS));
    try {
      // The engine would pass a request body to the process as input.
      EngineConnection connection = EngineConnection.hijack(api.address(), request, "");
      CommandOutputReader output =
          new CommandOutputReader(connection.input(), start.hasTerminal(), false);
      MainProcess main =
          new MainProcess(
              output,
              () -> {
                threads.execute(() -> discard(output));
                stop.run();
              },
              state);
      // The engine answers no request about an exited container while its output is backed up.
      AtomicBoolean starting = new AtomicBoolean(true);
      threads.execute(() -> output.readAhead(starting::get));
      try {
        launch.run();
        return new ContainerCommand(
                api, path, start.hasTerminal(), connection, containerId, Optional.of(main))
            .begin(start, threads);
      } catch (IOException | RuntimeException e) {
        try (connection) {
          main.stop().run();
        }
        throw e;
      } finally {
        starting.set(false);
      }
    } catch (IOException e) {
      throw new EngineException(Reason.of(e), e);
    }
  }

  private static void discard(CommandOutputReader output) {
    try {
      while (output.read().isPresent()) {
        // A process that is blocked on its output cannot shut down.
      }
    } catch (IOException e) {
      LOG.debug("the output of a stopping container has ended: {}", Reason.of(e));
    }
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
            .put("AttachStdout", !start.getDetach())
            .put("AttachStderr", !start.getDetach())
            .put("DetachKeys", DETACH_KEYS);
    ContainerCreateRequest.strings(create, "Cmd", start.getCommandList());
    ContainerCreateRequest.strings(create, "Env", start.getEnvList());
    ContainerCreateRequest.text(create, "User", start.getRunAs());
    ContainerCreateRequest.text(create, "WorkingDir", start.getWorkingDir());
    String path =
        "/exec/" + api.post("/containers/" + containerId + "/exec", create).path("Id").asText();
    if (start.getDetach()) {
      api.post(path + "/start", options.put("Detach", true));
      return new DetachedCommand();
    }
    try {
      EngineConnection connection =
          EngineConnection.hijack(api.address(), path + "/start", options.toString());
      try {
        return new ContainerCommand(api, path, tty, connection, containerId, Optional.empty())
            .begin(start, threads);
      } catch (IOException | RuntimeException e) {
        connection.close();
        throw e;
      }
    } catch (IOException e) {
      throw new EngineException(Reason.of(e), e);
    }
  }

  private TaskCommand begin(ExecStart start, Executor threads) {
    // Engines before 23.0 ignore ConsoleSize.
    resize(start.getTerminal().getRows(), start.getTerminal().getColumns());
    threads.execute(() -> readAheadOnExit(threads));
    return this;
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
      var _ = awaitExit();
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
        CompletableFuture.supplyAsync(() -> !hasExited(state.get()), threads)
            .exceptionally(error -> false);
    Thread.sleep(LATE_ANSWER);
    return output.readAhead(() -> !running.getNow(false));
  }

  private static boolean hasExited(JsonNode state) {
    return !state.path("Running").asBoolean() && state.path("ExitCode").isNumber();
  }

  private JsonNode await(Predicate<JsonNode> condition) throws IOException {
    for (Duration pause = POLLS.first(); !closed; pause = POLLS.after(pause)) {
      JsonNode current = state.get();
      if (condition.test(current)) {
        return current;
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
    try (connection) {
      if (!exited) {
        stopContainer.ifPresentOrElse(
            Runnable::run, () -> process.ifPresent(ContainerProcess::stop));
      }
    }
  }
}
