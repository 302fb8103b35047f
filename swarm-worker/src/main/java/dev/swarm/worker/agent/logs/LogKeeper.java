package dev.swarm.worker.agent.logs;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.v1.SyncKeptLogsRequest;
import dev.swarm.v1.SyncKeptLogsResponse;
import dev.swarm.worker.engine.Engine;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the work on a node's {@link LogArchive} in the background. Confined to the event loop. */
public final class LogKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(LogKeeper.class);
  private static final int CONCURRENT_SAVES_MAX = 4;
  private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(5);

  private interface ArchiveWork {
    void run() throws IOException;
  }

  /** The result is why the copy failed, if it did. Completing it early cancels the copy. */
  private record Save(Task task, CompletableFuture<Optional<String>> result) {}

  private final LogArchive archive;
  private final EngineLogs engine;
  private final LogSaver saver;
  private final EventLoop loop;
  private final Executor threads;
  private final Clock clock;
  private final Supplier<Collection<Task>> tasks;
  private final Map<String, Save> saves = new HashMap<>();
  private final Queue<Save> waiting = new ArrayDeque<>();
  private int running;
  private boolean leaving;
  private volatile boolean closed;
  private Cancellable sweep = () -> {};

  /**
   * Creates a keeper.
   *
   * @param tasks returns the node's tasks with their current status, also those being removed
   */
  public LogKeeper(
      LogArchive archive,
      Engine engine,
      EventLoop loop,
      Executor threads,
      Clock clock,
      Supplier<Collection<Task>> tasks) {
    this.archive = archive;
    this.engine = new EngineLogs(engine, loop);
    this.saver = new LogSaver(this.engine, archive, clock);
    this.loop = loop;
    this.threads = threads;
    this.clock = clock;
    this.tasks = tasks;
  }

  /** Deletes expired logs, now and periodically. */
  public void start() {
    var _ = inBackground("delete expired task logs", archive::sweep);
    sweep = loop.schedulePoll(SWEEP_INTERVAL, this::start);
  }

  /** Answers the leader's request. */
  public CompletionStage<SyncKeptLogsResponse> sync(SyncKeptLogsRequest request) {
    List<String> removed = request.getRemovedServiceIdsList();
    // The containers of a removed service must not keep its volumes and networks in use.
    savesOf(removed).forEach(save -> save.complete(Optional.empty()));
    Set<String> services = tasks().stream().map(Task::getServiceId).collect(Collectors.toSet());
    CompletableFuture<SyncKeptLogsResponse> response = new CompletableFuture<>();
    threads.execute(() -> {
      try {
        Set<String> held = archive.sync(removed, services);
        response.complete(SyncKeptLogsResponse.newBuilder().addAllServiceIds(held).build());
      } catch (IOException | RuntimeException e) {
        response.completeExceptionally(e);
      }
    });
    return response;
  }

  /**
   * Saves an ended task's log. The stage never fails, and yields why the copy failed, if it did.
   */
  CompletionStage<Optional<String>> save(Task task) {
    if (leaving) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    Save save = saves.get(task.getId());
    if (save == null || save.result().isDone()) {
      save = new Save(task, new CompletableFuture<>());
      saves.put(task.getId(), save);
      waiting.add(save);
      startSaves();
    }
    return save.result();
  }

  private void startSaves() {
    while (running < CONCURRENT_SAVES_MAX && !waiting.isEmpty() && !closed) {
      Save save = waiting.remove();
      running++;
      threads.execute(() -> {
        Optional<String> failure = save.result().isDone() ? Optional.empty() : copy(save);
        loop.execute(() -> saved(save, failure));
      });
    }
  }

  private Optional<String> copy(Save save) {
    try {
      saver.save(save.task(), () -> closed || save.result().isDone());
      return Optional.empty();
    } catch (IOException | RuntimeException e) {
      return Optional.of(Reason.of(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("the copy was interrupted");
    }
  }

  private void saved(Save save, Optional<String> failure) {
    running--;
    saves.remove(save.task().getId(), save);
    // After a close, the container must stay for the next daemon to finish the copy.
    if (!closed) {
      save.result().complete(failure);
    }
    startSaves();
  }

  /** Records that a task's container is gone although its log could not be saved. Thread-safe. */
  CompletionStage<Void> recordLoss(Task task, String why) {
    LOG.warn("removed task {}, although its log could not be saved: {}", task.getId(), why);
    return inBackground(
        "record the loss of a task's log",
        () -> archive.recordLoss(task.getServiceId(), LogLoss.NOT_SAVED, saver.endOf(task)));
  }

  /** Returns the node's tasks with their current status, also those being removed. */
  Collection<Task> tasks() {
    return tasks.get();
  }

  /** Starts a reader, after the saves in progress whose lines it would miss. */
  void read(KeptLogReader.Request request, KeptLogReader.Receiver receiver) {
    KeptLogReader reader = new KeptLogReader(archive, engine, request, receiver, clock.now());
    CompletableFuture<?>[] awaited =
        savesOf(request.wantsLines() ? request.serviceIds() : List.of())
            .toArray(CompletableFuture<?>[]::new);
    var _ = CompletableFuture.allOf(awaited).thenRunAsync(reader::run, threads);
  }

  private List<CompletableFuture<Optional<String>>> savesOf(Collection<String> serviceIds) {
    return saves.values().stream()
        .filter(save -> serviceIds.contains(save.task().getServiceId()))
        .map(Save::result)
        .toList();
  }

  /** Saves no more logs, and deletes those that the node has. The stage never fails. */
  public CompletionStage<Void> leave() {
    leaving = true;
    sweep.cancel();
    List.copyOf(saves.values()).forEach(save -> save.result().complete(Optional.empty()));
    return inBackground("delete the logs of removed tasks", archive::discard);
  }

  public void close() {
    closed = true;
    sweep.cancel();
    archive.close();
  }

  private CompletionStage<Void> inBackground(String what, ArchiveWork work) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            work.run();
          } catch (IOException | RuntimeException e) {
            LOG.warn("cannot {}: {}", what, Reason.of(e));
          }
        },
        threads);
  }
}
