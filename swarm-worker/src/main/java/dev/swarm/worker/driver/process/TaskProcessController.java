package dev.swarm.worker.driver.process;

import dev.swarm.core.model.spec.SecretVariables;
import dev.swarm.worker.driver.secret.SecretEnvironment;
import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares, starts, stops and removes the process of one task. Callers must hold this object's
 * {@link #lock()} for these four operations. Methods block.
 */
final class TaskProcessController {
  private static final Logger LOG = LoggerFactory.getLogger(TaskProcessController.class);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration KILL_MAX = Duration.ofSeconds(10);
  private static final Duration FLUSH_MAX = Duration.ofSeconds(5);
  private static final int KILLED = 137;

  private final ReentrantLock lock = new ReentrantLock();
  private final ProcessEngineContext host;
  private final TaskDirectory directory;
  private final ProcessLog log;
  private final ProcessCleanupBackoff processCleanupBackoff = new ProcessCleanupBackoff();
  private volatile boolean cancelled;
  private volatile boolean finished;

  /** The secret variables, from preparation until the start. They are never written to disk. */
  private List<String> secrets = List.of();

  TaskProcessController(ProcessEngineContext host, TaskDirectory directory, ProcessLog log) {
    this.host = host;
    this.directory = directory;
    this.log = log;
  }

  ReentrantLock lock() {
    return lock;
  }

  TaskDirectory directory() {
    return directory;
  }

  ProcessLog log() {
    return log;
  }

  /** Makes all later attempts to prepare or start the task fail. */
  void cancel() {
    cancelled = true;
  }

  private void refuseIfCancelled() {
    if (cancelled) {
      throw new EngineException("the task was stopped before its process started");
    }
  }

  void prepare(ProcessCommand processCommand, SecretEnvironment variables)
      throws IOException, InterruptedException {
    refuseIfCancelled();
    variables.names().forEach(LaunchScriptBuilder::requireHidden);
    if (!processCommand.directory().isEmpty()
        && !host.supervisor().isDirectory(processCommand.directory())) {
      throw new EngineException(
          "cannot use the task's working directory: no such directory on this node: "
              + processCommand.directory());
    }
    host.provision(directory);
    secrets = variables.entries();
  }

  void start(Task task, ProcessCommand processCommand) throws IOException, InterruptedException {
    refuseIfCancelled();
    if (directory.shim().isEmpty()) {
      if (secrets.isEmpty() && !SecretVariables.in(task.getSpec()).isEmpty()) {
        throw new EngineException(
            "cannot start the task: its secrets were lost when this node's daemon was restarted");
      }
      host.requireUser(directory);
      Optional<String> obstacle = host.supervisor().accessError(processCommand, directory);
      if (obstacle.isPresent()) {
        throw new EngineException(obstacle.get());
      }
      host.supervisor().start(task, processCommand.withVariables(secrets), directory);
      secrets = List.of();
      awaitStart();
    }
  }

  private void awaitStart() throws InterruptedException {
    long start = host.clock().nanoTime();
    while (directory.child().isEmpty() && directory.exitCode().isEmpty()) {
      if (host.clock().nanoTime() - start > START_TIMEOUT.toNanos()) {
        throw new EngineException("the task's process did not start");
      }
      Thread.sleep(5);
    }
  }

  /** Moves a batch of the task's output into its log. Returns whether there may be more. */
  boolean takeOutput() throws IOException {
    return !finished && directory.exists() && log.pump();
  }

  /**
   * Returns whether the task has exited and the caller must now kill its leftover processes with
   * {@link #sweep}.
   */
  boolean beginSweep() {
    return !finished
        && directory.exitCode().isPresent()
        && processCleanupBackoff.begin(host.clock().nanoTime());
  }

  /**
   * Kills an exited task's leftover processes, which may keep its output pipes open. Schedules a
   * retry if one survives.
   */
  void sweep() {
    try {
      host.leftoverKiller().end(directory);
      killStuckSupervisor();
    } catch (IOException e) {
      if (processCleanupBackoff.failed(host.clock().nanoTime())) {
        LOG.warn(
            "cannot clean up the processes left behind by the task in directory {}, retrying: {}",
            directory,
            e.getMessage());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Kills an exited task's wrapper script if it has not ended within 5 s, as when a stray process
   * holds its pipes open.
   */
  private void killStuckSupervisor() throws IOException, InterruptedException {
    Optional<ProcessIdentity> shim = directory.shim().filter(ProcessIdentity::isAlive);
    if (shim.isPresent() && !shim.get().awaitExit(FLUSH_MAX) && directory.exitCode().isPresent()) {
      host.supervisor().signal("KILL", -shim.get().pid());
    }
  }

  /**
   * Kills leftover processes and flushes the log, once the task's wrapper script has exited.
   *
   * @return an error if no exit code was recorded, otherwise an empty string
   */
  String settle() throws IOException, InterruptedException {
    host.leftoverKiller().end(directory);
    finish();
    if (directory.exitCode().isPresent()) {
      return "";
    }
    // The supervisor was killed, or the host lost power.
    directory.writeExit(KILLED);
    return "the task's process exited, but no exit code was recorded";
  }

  private void finish() throws IOException {
    log.finish();
    finished = true;
  }

  void stop(ProcessCommand processCommand) throws IOException, InterruptedException {
    if (directory.exists()) {
      end(processCommand.signal(), processCommand.grace());
      finish();
    }
  }

  private void end(String signal, Duration grace) throws IOException, InterruptedException {
    Optional<ProcessIdentity> shim = directory.shim().filter(ProcessIdentity::isAlive);
    Optional<ProcessIdentity> child = directory.child().filter(ProcessIdentity::isAlive);
    if (shim.isPresent() && child.isPresent()) {
      host.supervisor().signal(signal, child.get().pid());
      shim.get().awaitExit(grace);
    }
    host.leftoverKiller().end(directory);
    killStuckSupervisor();
    if (shim.isPresent() && !shim.get().awaitExit(KILL_MAX)) {
      throw new EngineException("the task's process did not exit after being killed");
    }
  }

  void remove() throws IOException, InterruptedException {
    if (!directory.exists()) {
      return;
    }
    end("KILL", KILL_MAX);
    finished = true;
    if (directory.group().isPresent()) {
      TaskCgroupManager.remove(directory.group().get());
    }
    directory.delete();
    host.removeUnusedCgroup();
  }

  /** Returns whether the task has ended and all its output is in the log. */
  boolean isComplete() {
    if (finished || !directory.exists()) {
      return true;
    }
    Optional<ProcessIdentity> shim = directory.shim();
    if (shim.isEmpty() || shim.get().isAlive()) {
      return false;
    }
    try {
      log.finish();
    } catch (IOException e) {
      LOG.debug(
          "cannot read the remaining output of the process task in directory {}", directory, e);
    }
    return true;
  }
}
