package dev.swarm.cli.daemon.demo;

import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.daemon.tasksocket.TaskApiSocketFile;
import dev.swarm.host.exec.Programs;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One node of the demo: a daemon process with its own data directory. */
final class DemoNode {
  private static final long STOP_SECONDS_MAX = 8;

  private final String name;
  private final Path directory;
  private final List<String> commandLine;
  private final TaskProcessFinder tasks;
  private @Nullable Process daemon;
  private boolean closed;

  /**
   * Creates a node without starting it.
   *
   * @param directory the demo's directory; this node's file names start with {@code name}
   * @param listen this node's {@code --listen-addr}, as host:port
   * @param engine the daemon flags that select the task runtime
   * @param onMachine wraps a command line to run on the node's machine
   */
  DemoNode(
      String name,
      Path directory,
      String listen,
      List<String> engine,
      UnaryOperator<List<String>> onMachine,
      SwarmProcessCommandBuilder commandBuilder) {
    this.name = name;
    this.directory = directory;
    List<String> arguments = new ArrayList<>();
    arguments.addAll(
        List.of(
            "--data-dir",
            data().toString(),
            "--host",
            host(),
            "--listen-addr",
            listen,
            "--hostname",
            name));
    arguments.addAll(engine);
    commandLine = onMachine.apply(commandBuilder.daemon(arguments));
    tasks = new TaskProcessFinder(data());
  }

  String name() {
    return name;
  }

  String host() {
    return "unix://" + socket();
  }

  Endpoint endpoint() {
    return new Endpoint.Unix(socket());
  }

  private Path socket() {
    return directory.resolve(name + ".sock");
  }

  private Path data() {
    return directory.resolve(name);
  }

  private Path log() {
    return directory.resolve(name + ".log");
  }

  /** Starts the daemon, after waiting for this node's previous daemon to exit. */
  synchronized void start() throws DemoFailedException, InterruptedException {
    if (closed) {
      throw new DemoFailedException("cannot start a node's daemon: the demo is shutting down");
    }
    try {
      if (daemon != null) {
        daemon.waitFor();
      }
      daemon =
          Programs.builder(commandLine)
              .redirectInput(Redirect.from(Path.of("/dev/null").toFile()))
              .redirectErrorStream(true)
              .redirectOutput(Redirect.appendTo(log().toFile()))
              .start();
    } catch (IOException e) {
      throw new DemoFailedException(name + "'s daemon cannot be started: " + e.getMessage(), e);
    }
  }

  private synchronized Process daemon() {
    if (daemon == null) {
      throw new IllegalStateException(name + " was never started");
    }
    return daemon;
  }

  long pid() {
    return daemon().pid();
  }

  void requireAlive() throws DemoFailedException {
    Optional<String> death = exitMessage();
    if (death.isPresent()) {
      throw new DemoFailedException(death.get());
    }
  }

  synchronized Optional<String> exitMessage() {
    return daemon == null || daemon.isAlive()
        ? Optional.empty()
        : Optional.of(name + "'s daemon exited with code " + daemon.exitValue() + lastLogLine());
  }

  private String lastLogLine() {
    try {
      List<String> lines = Files.readAllLines(log());
      return lines.isEmpty() ? "" : ": " + lines.getLast();
    } catch (IOException e) {
      return " (its log cannot be read: " + e.getMessage() + ")";
    }
  }

  SortedSet<Long> tasks() throws DemoFailedException {
    try {
      return tasks.running();
    } catch (IOException e) {
      throw new DemoFailedException(
          "the tasks of " + name + " cannot be found: " + e.getMessage(), e);
    }
  }

  /** Kills the daemon with SIGKILL. Its tasks keep running. */
  void kill() throws InterruptedException {
    daemon().destroyForcibly().waitFor();
  }

  /** Kills the daemon and its tasks with SIGKILL, without waiting for them to exit. */
  void losePower() throws DemoFailedException {
    daemon().destroyForcibly();
    killTasks();
  }

  private void killTasks() throws DemoFailedException {
    try {
      tasks.kill();
    } catch (IOException e) {
      throw new DemoFailedException(
          "the tasks of " + name + " cannot be killed: " + e.getMessage(), e);
    }
  }

  /** Sends SIGTERM to the daemon, if any, and prevents further starts. */
  synchronized void requestStop() {
    closed = true;
    if (daemon != null) {
      daemon.destroy();
    }
  }

  /**
   * Waits for the daemon to exit, kills it after 8 s, kills any remaining tasks, and deletes the
   * sockets that a killed daemon leaves in {@code /run}.
   *
   * @return whether a daemon was ever started
   */
  boolean awaitStop() throws DemoFailedException, IOException, InterruptedException {
    Process process;
    synchronized (this) {
      process = daemon;
    }
    if (process != null && !process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
      process.destroyForcibly().waitFor();
    }
    killTasks();
    if (TaskApiSocketFile.isSupported()) {
      // The paths depend only on the data directory, not on the engine's socket.
      TaskApiSocketFile.of(data(), socket()).delete();
    }
    return process != null;
  }
}
