package dev.swarm.worker.driver.docker;

import dev.swarm.host.Timeouts;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The state that the calls for one task share. The locks order those calls. They are never held
 * during a pull or a wait for an exit.
 */
final class TaskHandle {
  final ReentrantLock creating = new ReentrantLock();
  final ReentrantLock starting = new ReentrantLock();
  // Held while hooks run in the container.
  final ReentrantLock hooks = new ReentrantLock();
  final CompletableFuture<Void> cancelled = new CompletableFuture<>();
  // The engine ends a followed log immediately if the container has not been started yet.
  final CompletableFuture<Void> started = new CompletableFuture<>();
  // Set from this node's request for the start until the engine's event of that start.
  final AtomicBoolean expectsStartEvent = new AtomicBoolean();
  // Completes once the container has started and has run its post_start hooks.
  final CompletableFuture<Void> joinable = new CompletableFuture<>();
  // For a container that starts only with a client: whether one came, and when it is connected.
  final AtomicBoolean hasClient = new AtomicBoolean();
  final CompletableFuture<Void> attached = new CompletableFuture<>();
  // Completes when the worker is told that the container has ended.
  final CompletableFuture<Void> ended = new CompletableFuture<>();
  // Set if this daemon run created the container, which saves a lookup.
  volatile String containerId = "";
  volatile boolean fresh;
  volatile List<String> warnings = List.of();
  // The start of the container's run that has its PublishedPortRedirect.
  volatile Optional<Instant> redirectedRun = Optional.empty();
  // For a sidecar: its task once its container has started, and the start of the owner's container.
  volatile Optional<Task> sidecar = Optional.empty();
  volatile Optional<Instant> ownerStartedAt = Optional.empty();

  /** Waits for {@code event}, and returns whether it has completed in any way. */
  static boolean isDoneWithin(CompletableFuture<?> event, Duration limit) {
    try {
      var _ = event.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException e) {
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiException.unanswered(
          "stopped waiting for a container", "the swarm daemon is stopping");
    }
  }

  /**
   * Waits until one of the events has completed in any way. Unlike a join, ends with the daemon.
   */
  static void awaitAny(CompletableFuture<?>... events) {
    CompletableFuture<?> first = CompletableFuture.anyOf(events);
    while (!isDoneWithin(first, Duration.ofDays(1))) {
      // A container may run for years.
    }
  }

  /** Returns whether {@code event} happened in time, and before the task was stopped. */
  boolean happens(CompletableFuture<Void> event, long seconds) {
    Timeouts.completeAfter(
            CompletableFuture.anyOf(event, cancelled), false, seconds, TimeUnit.SECONDS)
        .join();
    return event.isDone();
  }
}
