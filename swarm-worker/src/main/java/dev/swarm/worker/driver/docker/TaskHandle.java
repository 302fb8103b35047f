package dev.swarm.worker.driver.docker;

import dev.swarm.host.Timeouts;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The state that the calls for one task share. The locks order those calls. They are never held
 * during a pull or a wait for an exit.
 */
final class TaskHandle {
  final ReentrantLock creating = new ReentrantLock();
  final ReentrantLock starting = new ReentrantLock();
  final CompletableFuture<Void> cancelled = new CompletableFuture<>();
  // The engine ends a followed log immediately if the container has not been started yet.
  final CompletableFuture<Void> started = new CompletableFuture<>();
  // For a container that starts only with a client: whether one came, and when it is connected.
  final AtomicBoolean hasClient = new AtomicBoolean();
  final CompletableFuture<Void> attached = new CompletableFuture<>();
  // Completes when the worker is told that the container has ended.
  final CompletableFuture<Task> ended = new CompletableFuture<>();
  // Set if this daemon run created the container, which saves a lookup.
  volatile String containerId = "";
  volatile boolean fresh;
  volatile List<String> warnings = List.of();

  /** Returns whether {@code event} happened in time, and before the task was stopped. */
  boolean happens(CompletableFuture<Void> event, long seconds) {
    Timeouts.completeAfter(
            CompletableFuture.anyOf(event, cancelled), false, seconds, TimeUnit.SECONDS)
        .join();
    return event.isDone();
  }
}
