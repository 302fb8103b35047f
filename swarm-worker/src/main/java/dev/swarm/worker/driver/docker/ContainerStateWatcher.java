package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.Interruption;
import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for containers to reach a state, using one shared stream of engine events. An event only
 * triggers an inspection, and a reconnect inspects all watched containers. Engines differ in the
 * events they send, so the containers are also polled. While the engine is down, the poll checks
 * the containers' processes instead. Thread-safe.
 */
final class ContainerStateWatcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerStateWatcher.class);
  static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

  /** How long {@code docker restart} may take from a container's exit until it begins the start. */
  private static final Duration RESTART_GAP = Duration.ofSeconds(1);

  private static final String SIGKILL = "9";

  // The label filter needs the "=": not every engine matches a bare label key.
  private static final String FILTERS =
      "{\"type\":[\"container\"],\"label\":[\"com.docker.swarm.task=\"],"
          + "\"event\":[\"die\",\"destroy\",\"health_status\",\"kill\",\"restart\",\"start\"]}";

  private final TaskContainerClient containers;
  private final EngineAvailability presence;
  private final InterruptionDetector interruptions;
  private final Executor executor;
  private final Predicate<String> isStopping;
  private final BiConsumer<String, String> started;
  private final List<Waiter> waiters = new CopyOnWriteArrayList<>();
  private final EngineEventReader events;
  private volatile boolean closed;

  /**
   * The containers whose wait ended while they ran. Each event replaces the map, so it never has an
   * inspection that began before the latest event.
   */
  private volatile Map<String, InspectedContainer> running = new ConcurrentHashMap<>();

  private static final class Waiter {
    private final String containerId;
    private final Predicate<InspectedContainer> reached;
    private final Consumer<InspectedContainer> meanwhile;
    private final boolean needsExitCode;
    private final CompletableFuture<InspectedContainer> future = new CompletableFuture<>();
    // Engines report health differently in container lists, so such containers are inspected.
    private volatile boolean hasHealth;
    // The signals that other clients of the engine have sent to the container.
    private final Set<String> outsideSignals = ConcurrentHashMap.newKeySet();
    private volatile Optional<ContainerProcess> process = Optional.empty();

    Waiter(
        String containerId,
        Predicate<InspectedContainer> reached,
        Consumer<InspectedContainer> meanwhile,
        boolean needsExitCode) {
      this.needsExitCode = needsExitCode;
      this.containerId = containerId;
      this.reached = reached;
      this.meanwhile = meanwhile;
    }

    void saw(InspectedContainer container) {
      hasHealth = container.hasHealth();
      if (!needsExitCode && process.filter(ContainerProcess::isAlive).isEmpty()) {
        process = container.process();
      }
    }

    /**
     * Whether the exit may be the first half of a restart. SIGKILL alone is almost always {@code
     * docker kill}, so it delays a replacement only if the two containers could write to one mount.
     */
    boolean mayRestart(InspectedContainer exited) {
      if (outsideSignals.equals(Set.of(SIGKILL))) {
        return exited.hasWritableMount();
      }
      return !outsideSignals.isEmpty();
    }
  }

  /**
   * Creates a watcher.
   *
   * @param isStopping whether this node is stopping the task with the given ID
   * @param started gets the task and container of each start, whoever has requested it
   */
  ContainerStateWatcher(
      EngineApi api,
      TaskContainerClient containers,
      EngineAvailability presence,
      Executor executor,
      Predicate<String> isStopping,
      BiConsumer<String, String> started) {
    this.isStopping = isStopping;
    this.started = started;
    this.containers = containers;
    this.presence = presence;
    this.interruptions = new InterruptionDetector(api);
    this.executor = executor;
    events =
        new EngineEventReader(
            api,
            FILTERS,
            () -> {
              presence.answered();
              containers.engineReconnected();
              running = new ConcurrentHashMap<>();
              waiters.forEach(this::checkSoon);
            },
            presence::unanswered,
            this::changed);
  }

  void start() {
    events.start(executor);
    executor.execute(this::pollPeriodically);
  }

  private void pollPeriodically() {
    while (!closed) {
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException e) {
        return;
      }
      try {
        checkAll();
      } catch (RuntimeException e) {
        // Keep polling, or exits without an event would go unnoticed.
        LOG.error("cannot inspect this node's task containers, retrying at the next check", e);
      }
    }
  }

  /** Inspects every watched container that is not running or has a health check. */
  void checkAll() {
    if (waiters.isEmpty()) {
      return;
    }
    if (presence.isAway()) {
      endWaitsForGoneProcesses();
      return;
    }
    Map<String, String> states;
    try {
      states =
          StreamSupport.stream(containers.ofAllTasks().spliterator(), false)
              .collect(
                  Collectors.toMap(
                      each -> each.path("Id").asText(),
                      each -> each.path("State").asText(),
                      (one, other) -> other));
    } catch (ApiException e) {
      return; // Reconnecting the event stream triggers another check.
    }
    for (Waiter waiter : waiters) {
      if (waiter.hasHealth || !"running".equals(states.get(waiter.containerId))) {
        checkSoon(waiter);
      }
    }
  }

  private void endWaitsForGoneProcesses() {
    for (Waiter waiter : List.copyOf(waiters)) {
      if (waiter.process.filter(known -> !known.isAlive()).isPresent() && waiters.remove(waiter)) {
        waiter.future.completeExceptionally(
            new EngineException(Interruption.ENGINE_SHUTDOWN.error()));
      }
    }
  }

  /**
   * Completes with the container's state once the state satisfies {@code reached}. Fails with an
   * {@link EngineException} if the container no longer exists, or if its process ends while the
   * engine is down. A job's container waits for the engine instead, which has its exit code.
   */
  CompletableFuture<InspectedContainer> until(
      Task task, String containerId, Predicate<InspectedContainer> reached) {
    return until(task, containerId, reached, _ -> {});
  }

  /** Also runs {@code meanwhile}, which may block, after each inspection that ends no wait. */
  CompletableFuture<InspectedContainer> until(
      Task task,
      String containerId,
      Predicate<InspectedContainer> reached,
      Consumer<InspectedContainer> meanwhile) {
    Waiter waiter = new Waiter(containerId, reached, meanwhile, task.hasJobIteration());
    waiters.add(waiter);
    var _ = waiter.future.whenComplete((_, _) -> waiters.remove(waiter)); // it can be cancelled
    // The wait for an exit follows the wait for the start, and needs no second inspection.
    InspectedContainer known = running.remove(containerId);
    if (known == null || reached.test(known)) {
      checkSoon(waiter);
    } else {
      waiter.saw(known);
    }
    return waiter.future;
  }

  private void checkSoon(Waiter waiter) {
    executor.execute(() -> check(waiter));
  }

  private void check(Waiter waiter) {
    Map<String, InspectedContainer> sinceLastEvent = running;
    try {
      InspectedContainer inspectedContainer = inspect(waiter);
      waiter.saw(inspectedContainer);
      if (waiter.reached.test(inspectedContainer)) {
        if (inspectedContainer.isRunning()) {
          sinceLastEvent.put(waiter.containerId, inspectedContainer);
        }
        waiter.future.complete(interruptions.explain(inspectedContainer));
      } else {
        waiter.meanwhile.accept(inspectedContainer);
      }
    } catch (ApiException e) {
      if (e.status() == 404 && waiters.remove(waiter)) {
        waiter.future.completeExceptionally(
            new EngineException("the task's container was removed"));
      }
      // After any other error, the next poll or reconnect checks again.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the daemon is stopping
    } catch (RuntimeException e) {
      LOG.error("cannot inspect container {}, retrying at the next check", waiter.containerId, e);
    }
  }

  /**
   * {@code docker restart} looks like {@code docker stop} until its start begins, and an inspection
   * waits for a start that has begun. So a later inspection tells them apart. Reporting the exit of
   * a restart would start a replacement beside the container, on the same volumes.
   */
  private InspectedContainer inspect(Waiter waiter) throws InterruptedException {
    InspectedContainer container = containers.inspect(waiter.containerId);
    if (container.isRunning() || !waiter.mayRestart(container)) {
      return container;
    }
    Thread.sleep(RESTART_GAP);
    return containers.inspect(waiter.containerId);
  }

  void changed(JsonNode event) {
    String containerId = event.path("Actor").path("ID").asText();
    String taskId = event.at("/Actor/Attributes/com.docker.swarm.task.id").asText();
    String action = event.path("Action").asText();
    if (action.equals("kill")) {
      if (!isStopping.test(taskId)) {
        String signal = event.at("/Actor/Attributes/signal").asText();
        waitersOf(containerId).forEach(waiter -> waiter.outsideSignals.add(signal));
      }
      return;
    }
    if (action.equals("start")) {
      started.accept(taskId, containerId);
      return;
    }
    running = new ConcurrentHashMap<>();
    waitersOf(containerId).forEach(this::checkSoon);
  }

  private List<Waiter> waitersOf(String containerId) {
    return waiters.stream().filter(waiter -> waiter.containerId.equals(containerId)).toList();
  }

  /** Stops watching containers. Futures from {@link #until} are not completed. */
  @Override
  public void close() {
    closed = true;
    events.close();
  }
}
