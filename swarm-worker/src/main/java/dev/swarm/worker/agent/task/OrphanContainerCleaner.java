package dev.swarm.worker.agent.task;

import dev.swarm.core.api.EventLoop;
import dev.swarm.worker.engine.Engine;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes containers that an earlier run of this agent left in the engine without a task record.
 * Confined to the event loop.
 */
final class OrphanContainerCleaner {
  private static final Logger LOG = LoggerFactory.getLogger(OrphanContainerCleaner.class);
  private static final Duration RETRY = Duration.ofSeconds(5);

  private static final Duration ASSIGNMENTS_TIMEOUT = Duration.ofSeconds(30);

  private final Engine engine;
  private final EventLoop loop;
  private final Predicate<String> known;
  private final Runnable cleared;
  private final TreeSet<String> removing = new TreeSet<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private boolean listing;
  private boolean closed;

  /**
   * Creates a cleaner. {@code known} tests whether a task ID has a record; {@code cleared} runs
   * when the cleanup ends.
   */
  OrphanContainerCleaner(Engine engine, EventLoop loop, Predicate<String> known, Runnable cleared) {
    this.engine = engine;
    this.loop = loop;
    this.known = known;
    this.cleared = cleared;
  }

  /** Whether the cleanup is unfinished, so that an orphan container may still be running. */
  boolean mayRun() {
    return listing || !removing.isEmpty();
  }

  void removeAll() {
    listing = true;
    engine
        .list()
        .whenComplete((ids, error) ->
            onLoop(() -> {
              if (error == null) {
                removeUnknown(ids);
              } else {
                LOG.warn(
                    "cannot list leftover task containers yet: {}", TaskStatusMapper.text(error));
                retry(this::removeAll);
              }
            }));
  }

  /** Ends the wait for the node's assignments. */
  void release() {
    released.complete(null);
  }

  private void removeUnknown(List<String> ids) {
    if (!released.isDone() && !ids.stream().allMatch(known)) {
      // A full disk can have lost the record of a task that is still assigned.
      var _ = released.thenRun(() -> onLoop(() -> removeUnknown(ids)));
      loop.schedule(ASSIGNMENTS_TIMEOUT, this::release);
      return;
    }
    listing = false;
    ids.stream().filter(known.negate()).forEach(removing::add);
    for (String id : List.copyOf(removing)) {
      LOG.info(
          "removing the container of task {}, because this node has no saved state for that task",
          id);
      remove(id);
    }
    notifyIfCleared();
  }

  private void remove(String id) {
    engine
        .remove(id)
        .whenComplete((done, error) ->
            onLoop(() -> {
              if (error != null) {
                LOG.warn(
                    "the leftover container of task {} could not be removed: {}",
                    id,
                    TaskStatusMapper.text(error));
              }
              if (error != null && TaskStatusMapper.isAway(error)) {
                retry(() -> removeUnlessKnown(id));
              } else {
                finished(id);
              }
            }));
  }

  private void removeUnlessKnown(String id) {
    if (known.test(id)) {
      finished(id);
    } else {
      remove(id);
    }
  }

  private void finished(String id) {
    removing.remove(id);
    notifyIfCleared();
  }

  private void notifyIfCleared() {
    if (!mayRun()) {
      cleared.run();
    }
  }

  private void retry(Runnable again) {
    loop.schedule(RETRY, () -> onLoop(again));
  }

  private void onLoop(Runnable action) {
    loop.execute(() -> {
      if (!closed) {
        action.run();
      }
    });
  }

  void close() {
    closed = true;
  }
}
