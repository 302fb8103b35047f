package dev.swarm.worker.driver.process;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.Interruption;
import dev.swarm.core.model.spec.SecretVariables;
import dev.swarm.host.NodeThreads;
import dev.swarm.worker.driver.secret.SecretEnvironment;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.Machine;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.UsageReading;
import dev.swarm.worker.engine.support.ExtendedEngine;
import dev.swarm.worker.engine.support.LogCondition;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Flow;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks of the {@code process} runtime as plain operating system processes, for hosts without
 * a container engine. Tasks are isolated only by their user. A process survives a daemon restart
 * and is adopted afterwards. Thread-safe.
 */
public final class ProcessEngine implements ExtendedEngine {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessEngine.class);
  private static final long POLL_MILLIS = 200;
  private static final long POLL_BUSY_MILLIS = 50;

  private final ProcessSettings settings;
  private final ProcessEngineContext host;
  private final ExecutorService executor = NodeThreads.executor("process-engine");
  private final ConcurrentHashMap<String, TaskProcessController> processes =
      new ConcurrentHashMap<>();
  private volatile boolean closed;

  /**
   * Creates the engine.
   *
   * @throws IllegalArgumentException if the daemon is root and no task user is configured
   */
  public ProcessEngine(ProcessSettings settings, Clock clock) throws IOException {
    this(settings, clock, () -> CgroupMountFinder.hierarchies(ProcessEngineContext.isRoot()));
  }

  ProcessEngine(ProcessSettings settings, Clock clock, Supplier<List<Path>> hierarchies)
      throws IOException {
    this.settings = settings;
    this.host = ProcessEngineContext.open(settings, clock, hierarchies);
    executor.execute(this::runMaintenanceLoop);
  }

  @Override
  public boolean runs(TaskSpec spec) {
    return spec.hasGeneric() && spec.getGeneric().getKind().equals(ProcessCommand.KIND);
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    return CompletableFuture.completedFuture(
        new EngineOffer(
            Machine.platform(),
            Machine.resources(),
            EngineDescription.newBuilder()
                .setEngineVersion(settings.version())
                .addPlugins(
                    PluginDescription.newBuilder()
                        .setType(EngineOffer.RUNTIME)
                        .setName(ProcessCommand.KIND))
                .addPlugins(SecretVariables.PLUGIN)
                .build()));
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    return locked(
        task.getId(),
        process -> {
          process.prepare(processCommand(task), SecretEnvironment.resolve(task, dependencies));
          return Unit.NONE;
        });
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    return locked(
        task.getId(),
        process -> {
          process.start(task, processCommand(task));
          return unit(task, process.directory());
        });
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    TaskProcessController process = process(task.getId());
    Optional<ProcessIdentity> shim = process.directory().shim();
    if (shim.isEmpty()) {
      return CompletableFuture.failedFuture(
          new EngineException("the task's process no longer exists"));
    }
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            if (shim.get().awaitExit(ChronoUnit.FOREVER.getDuration()) && !closed) {
              return settle(task, process);
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
          throw new EngineException(
              "the process runtime was shut down while waiting for the task to exit");
        },
        executor);
  }

  private static Exit settle(Task task, TaskProcessController process) {
    try {
      String guess = process.settle();
      Exit exit = Exit.of(unit(task, process.directory()), guess);
      return exit.failure().isEmpty() && process.directory().wasTerminated()
          ? new Exit(exit.unit(), Interruption.HOST_SHUTDOWN.error())
          : exit;
    } catch (IOException e) {
      throw new EngineException(
          "cannot determine the exit status of the task's process: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new EngineException("interrupted while waiting for the task's process", e);
    }
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    return cancelled(
        task.getId(),
        process -> {
          if (!process.directory().exists()) {
            return Unit.NONE;
          }
          process.stop(processCommand(task));
          return unit(task, process.directory());
        });
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    if (!TaskDirectory.canBe(taskId)) {
      return CompletableFuture.completedFuture(null);
    }
    return cancelled(
            taskId,
            process -> {
              process.remove();
              processes.remove(taskId, process);
              return Unit.NONE;
            })
        .thenApply(done -> null);
  }

  @Override
  public void logs(Task task, LogOptions options, Flow.Subscriber<LogMessage> subscriber) {
    TaskProcessController process = process(task.getId());
    ProcessLogReader reader = new ProcessLogReader(process.log(), options, subscriber);
    subscriber.onSubscribe(reader.subscription());
    executor.execute(() -> {
      try {
        process.log().pump();
        reader.read(() -> closed || process.isComplete());
      } catch (IOException | EngineException e) {
        subscriber.onError(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    });
  }

  @Override
  public CompletionStage<LogCondition> logCondition(Task task) {
    return CompletableFuture.supplyAsync(
        () -> {
          TaskProcessController process = processes.get(task.getId());
          return process != null && process.log().mayHaveDroppedLines()
              ? LogCondition.ROTATED
              : LogCondition.COMPLETE;
        },
        executor);
  }

  @Override
  public CompletionStage<Map<String, UsageReading>> usage(List<Task> tasks) {
    ProcessUsageReader reader = new ProcessUsageReader(settings.directory(), host.clock());
    return CompletableFuture.supplyAsync(() -> reader.read(tasks), executor);
  }

  @Override
  public CompletionStage<List<String>> list() {
    try (Stream<Path> directories = Files.list(settings.directory())) {
      return CompletableFuture.completedFuture(
          directories
              .filter(Files::isDirectory)
              .map(directory -> directory.getFileName().toString())
              .sorted()
              .toList());
    } catch (IOException e) {
      return CompletableFuture.failedFuture(
          new EngineException("cannot list the process tasks on this node", e));
    }
  }

  @Override
  public void close() {
    closed = true;
    executor.shutdownNow();
    host.removeUnusedCgroup();
  }

  private void runMaintenanceLoop() {
    while (!closed) {
      boolean busy = false;
      for (TaskProcessController process : processes.values()) {
        try {
          busy |= process.takeOutput();
          if (process.beginSweep()) {
            executor.execute(process::sweep);
          }
        } catch (IOException | RuntimeException e) {
          LOG.warn(
              "cannot collect the output of, or clean up after, the process task in directory {},"
                  + " retrying: {}",
              process.directory(),
              e.getMessage());
        }
      }
      try {
        Thread.sleep(busy ? POLL_BUSY_MILLIS : POLL_MILLIS);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private TaskProcessController process(String taskId) {
    TaskDirectory directory = TaskDirectory.of(settings.directory(), taskId);
    return processes.computeIfAbsent(
        taskId,
        id ->
            new TaskProcessController(
                host,
                directory,
                new ProcessLog(directory, settings.logBytesMax(), host.clock()::now)));
  }

  private ProcessCommand processCommand(Task task) {
    // The program may be on a file server.
    return NodeThreads.callOnPlatform(() -> ProcessCommand.of(task, settings.users()));
  }

  private static Unit unit(Task task, TaskDirectory directory) {
    ContainerStatus.Builder status = ContainerStatus.newBuilder();
    directory.child().ifPresent(child -> status.setPid((int) child.pid()));
    directory.exitCode().ifPresent(code -> status.setPid(0).setExitCode(code));
    List<PortConfig> ports =
        task.getEndpoint().getPortsList().stream()
            .filter(port ->
                port.getPublishMode() == PortConfig.PublishMode.HOST
                    && port.getPublishedPort() != 0)
            .toList();
    return new Unit(status.build(), ports);
  }

  private interface ProcessOperation<T> {
    T on(TaskProcessController process) throws IOException, InterruptedException;
  }

  /** Prevents further starts of the task, then runs the operation under the task's lock. */
  private <T> CompletionStage<T> cancelled(String taskId, ProcessOperation<T> processOperation) {
    try {
      process(taskId).cancel();
    } catch (EngineException e) {
      return CompletableFuture.failedFuture(e);
    }
    return locked(taskId, processOperation);
  }

  private <T> CompletionStage<T> locked(String taskId, ProcessOperation<T> processOperation) {
    return CompletableFuture.supplyAsync(
        () -> {
          TaskProcessController process = process(taskId);
          process.lock().lock();
          try {
            return processOperation.on(process);
          } catch (IOException e) {
            throw new EngineException(Objects.requireNonNullElse(e.getMessage(), e.toString()), e);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EngineException(
                "interrupted while starting, stopping or removing the task's process", e);
          } finally {
            process.lock().unlock();
          }
        },
        executor);
  }
}
