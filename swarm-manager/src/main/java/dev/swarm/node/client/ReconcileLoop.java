package dev.swarm.node.client;

import com.google.protobuf.Message;
import dev.swarm.core.PublicApi;
import dev.swarm.core.port.Cancellable;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.retry.Backoff;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.worker.api.SwarmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link Reconciler} on threads of its own, for up to four keys at a time. The other
 * managers keep their caches current, so that a new leader also knows of recent removals.
 */
@PublicApi
public final class ReconcileLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReconcileLoop.class);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofMinutes(1));
  private static final int CONCURRENCY = 4;
  private static final int REMOVALS_MAX = 10_000;

  private interface Call {
    Requeue reconcile(String key) throws Exception;
  }

  private final ObjectWatch<?> watch;
  private final Call call;
  private final BooleanSupplier leads;
  private final EventLoop timers;
  private final Runnable closeTimers;

  // Guarded by this.
  private final Set<String> due = new LinkedHashSet<>();
  private final SequencedSet<String> removals = new LinkedHashSet<>();
  private final Map<String, Thread> running = new HashMap<>();
  private final Map<String, Cancellable> scheduled = new HashMap<>();
  private final Map<String, Duration> backoffs = new HashMap<>();
  private boolean active;

  private volatile boolean busy;
  private volatile boolean closed;

  private <T extends Message> ReconcileLoop(
      SwarmObjects<T> objects,
      Map<String, String> labels,
      Reconciler<T> reconciler,
      BooleanSupplier leads,
      Optional<EventLoop> clock) {
    ObjectWatch<T> cache =
        new ObjectWatch<>(
            objects,
            labels,
            event -> {
              switch (event) {
                case Event.Created<T>(T object) -> changed(objects.idOf(object), false);
                case Event.Updated<T> updated -> changed(objects.idOf(updated.after()), false);
                case Event.Removed<T>(T object) -> changed(objects.idOf(object), true);
                case Event.Gap<T> gap -> {}
              }
            });
    watch = cache;
    call = key -> reconciler.reconcile(key, cache);
    this.leads = leads;
    timers =
        clock.orElseGet(
            () ->
                new ThreadEventLoop(
                    "swarm-reconcile-timer",
                    failure -> LOG.error("cannot start a reconciler", failure)));
    closeTimers = clock.isEmpty() && timers instanceof ThreadEventLoop own ? own::close : () -> {};
  }

  /**
   * Starts the watch. The reconciler runs after a {@link #checkLeadership}.
   *
   * @param clock runs the timers instead of real time
   */
  @PublicApi.Excluded
  public static <T extends Message> ReconcileLoop start(
      SwarmObjects<T> objects,
      Map<String, String> labels,
      Reconciler<T> reconciler,
      BooleanSupplier leads,
      Optional<EventLoop> clock) {
    ReconcileLoop loop = new ReconcileLoop(objects, labels, reconciler, leads, clock);
    var unused = loop.watch.start();
    return loop;
  }

  /** Starts or stops reconciling. On the leader, this first brings the cache up to date. */
  @PublicApi.Excluded
  public void checkLeadership() {
    try {
      if (!closed && leads.getAsBoolean()) {
        watch.relist();
      }
    } catch (SwarmException e) {
      LOG.debug("the watch will report the changes later", e);
    }
    setActive(leads.getAsBoolean());
  }

  private synchronized void setActive(boolean wanted) {
    if (wanted && !active && !closed) {
      active = true;
      due.addAll(watch.ids());
      due.addAll(removals);
    } else if (!wanted && active) {
      active = false;
      due.clear();
      backoffs.clear();
      scheduled.values().forEach(Cancellable::cancel);
      scheduled.clear();
      running.values().forEach(Thread::interrupt);
    }
    dispatch();
  }

  private synchronized void changed(String key, boolean removed) {
    if (removed && removals.add(key) && removals.size() > REMOVALS_MAX) {
      removals.removeFirst();
    }
    enqueue(key);
  }

  private synchronized void enqueue(String key) {
    if (active) {
      due.add(key);
      dispatch();
    }
  }

  private void dispatch() {
    for (Iterator<String> keys = due.iterator(); keys.hasNext() && running.size() < CONCURRENCY; ) {
      String key = keys.next();
      if (!running.containsKey(key)) {
        keys.remove();
        Optional.ofNullable(scheduled.remove(key)).ifPresent(Cancellable::cancel);
        Thread thread = NodeThreads.factory("swarm-reconcile").newThread(() -> run(key));
        running.put(key, thread);
        thread.start();
      }
    }
    busy = !running.isEmpty();
  }

  private void run(String key) {
    Requeue result = null;
    try {
      result = Objects.requireNonNull(call.reconcile(key), "the reconciler returned null");
    } catch (Throwable e) {
      if (!closed && leads.getAsBoolean()) {
        LOG.warn("reconciling {} failed, and will be retried", key, e);
      }
    } finally {
      finished(key, result);
    }
  }

  private synchronized void finished(String key, @Nullable Requeue result) {
    running.remove(key);
    Optional<Duration> delay;
    if (result == null) {
      delay =
          Optional.of(backoffs.merge(key, BACKOFF.first(), (last, first) -> BACKOFF.after(last)));
    } else {
      delay = result.delay;
      backoffs.remove(key);
      if (active && delay.isEmpty() && !due.contains(key)) {
        removals.remove(key);
      }
    }
    if (active && delay.isPresent()) {
      scheduled.put(key, timers.schedule(delay.get(), () -> enqueue(key)));
    }
    dispatch();
  }

  /** Whether a call is running. Takes no lock. */
  @PublicApi.Excluded
  public boolean isBusy() {
    return busy;
  }

  public boolean isClosed() {
    return closed;
  }

  /** Stops the watch, and interrupts the running calls without waiting for them. */
  @Override
  public void close() {
    closed = true;
    watch.close();
    setActive(false);
    closeTimers.run();
  }
}
