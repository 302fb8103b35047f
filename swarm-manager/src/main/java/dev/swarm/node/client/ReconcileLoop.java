package dev.swarm.node.client;

import com.google.protobuf.Message;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Backoff;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.manager.metrics.Measures;
import dev.swarm.manager.metrics.Measures.ReconcilerCount;
import dev.swarm.worker.api.SwarmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link Reconciler} on threads of its own, after a quorum has confirmed the node's
 * leadership. It runs four keys at a time, not counting calls that have taken over 250 ms, and at
 * most 1,000. The other managers keep their caches current, so that a new leader also knows of
 * recent removals.
 *
 * <p>A call that takes over 30 s is a health problem, as are eight consecutive failures for a key.
 */
@PublicApi
public final class ReconcileLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReconcileLoop.class);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofMinutes(1));
  private static final Clock CLOCK = new SystemClock();
  private static final int CONCURRENCY = 4;
  private static final int THREADS_MAX = 1000;
  private static final int PENDING_MAX = 10_000;
  private static final Duration SLOW_AFTER = Duration.ofMillis(250);
  private static final Duration BLOCKED_AFTER = Duration.ofSeconds(30);

  /** The eighth consecutive failure exceeds this backoff. */
  private static final Duration FAILING_BACKOFF = Duration.ofSeconds(10);

  private interface Handler {
    Requeue reconcile(String key, long fencingToken) throws Exception;
  }

  /** One call of the reconciler. */
  private final class Call {
    final String key;
    final Thread thread = NodeThreads.factory("swarm-reconcile").newThread(() -> run(this));
    Cancellable timer = () -> {}; // guarded by the loop
    boolean begun; // guarded by the loop
    volatile boolean blocked;
    volatile boolean cancelled;

    Call(String key) {
      this.key = key;
    }
  }

  private final String name;
  private final String metricsName;
  private final Measures measures;
  private final ObjectWatch<?> watch;
  private final Handler handler;
  private final Callable<OptionalLong> confirmLeadership;
  private final EventLoop timers;
  private final Runnable closeTimers;

  // Guarded by this.
  private final Set<String> due = new LinkedHashSet<>();
  private final SequencedSet<String> pending = new LinkedHashSet<>(); // removed or triggered
  private final Map<String, Call> running = new HashMap<>();
  private final Set<Call> counted = new HashSet<>(); // the running calls that are not slow
  private final Map<String, Cancellable> scheduled = new HashMap<>();
  private final Map<String, Duration> backoffs = new HashMap<>();
  private boolean active;
  private long listedUnder; // the token under which the cache was listed; 0 before the first call

  private volatile Cancellable metrics = () -> {};
  private volatile boolean busy;
  private volatile boolean closed;

  private <T extends Message> ReconcileLoop(
      SwarmObjects<T> objects,
      Map<String, String> labels,
      FencedReconciler<T> reconciler,
      Callable<OptionalLong> confirmLeadership,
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
    name =
        objects.kind + "s" + (labels.isEmpty() ? "" : " with the labels " + new TreeMap<>(labels));
    // The labels' values could be unlimited in number.
    metricsName =
        objects.kind
            + (labels.isEmpty() ? "" : ":" + String.join(",", new TreeSet<>(labels.keySet())));
    measures = objects.connection.measures();
    handler = (key, token) -> reconciler.reconcile(key, cache, token);
    this.confirmLeadership = confirmLeadership;
    timers =
        clock.orElseGet(() ->
            new ThreadEventLoop(
                "swarm-reconcile-timer",
                failure -> LOG.error("cannot start a reconciler", failure)));
    closeTimers = clock.isEmpty() && timers instanceof ThreadEventLoop own ? own::close : () -> {};
  }

  /**
   * Starts the watch. The reconciler runs after {@link #setLeading}.
   *
   * @param confirmLeadership asks a quorum, and returns the fencing token if this node leads
   * @param clock runs the timers instead of real time
   */
  @PublicApi.Excluded
  public static <T extends Message> ReconcileLoop start(
      SwarmObjects<T> objects,
      Map<String, String> labels,
      FencedReconciler<T> reconciler,
      Callable<OptionalLong> confirmLeadership,
      Optional<EventLoop> clock) {
    ReconcileLoop loop = new ReconcileLoop(objects, labels, reconciler, confirmLeadership, clock);
    loop.metrics = loop.measures.reconcilerStarted(loop.metricsName, loop::count);
    var _ = loop.watch.start();
    return loop;
  }

  /** Starts or stops reconciling. On the leader, this first brings the cache up to date. */
  @PublicApi.Excluded
  public void setLeading(boolean leads) {
    try {
      if (!closed && leads) {
        watch.relist();
      }
    } catch (SwarmException e) {
      LOG.debug("the watch will report the changes later", e);
    }
    setActive(leads);
  }

  private synchronized void setActive(boolean wanted) {
    if (wanted && !active && !closed) {
      active = true;
      listedUnder = 0;
      repeatAllKeys();
    } else if (!wanted && active) {
      active = false;
      due.clear();
      backoffs.clear();
      scheduled.values().forEach(Cancellable::cancel);
      scheduled.clear();
      for (Call call : running.values()) {
        call.cancelled = true;
        call.thread.interrupt();
      }
    }
    dispatch();
  }

  private void repeatAllKeys() {
    due.addAll(watch.ids());
    due.addAll(pending);
  }

  /**
   * Reconciles a key as if its object had changed, without waiting for a delay or backoff. The
   * request is local: a node that is not the leader keeps it until that node leads.
   *
   * @param key an object's ID, or any other text that the reconciler understands
   */
  public void trigger(String key) {
    Arguments.notNull("key", key);
    changed(key, true);
  }

  private synchronized void changed(String key, boolean remember) {
    if (remember && pending.add(key) && pending.size() > PENDING_MAX) {
      pending.removeFirst();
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
    Iterator<String> keys = due.iterator();
    while (keys.hasNext() && counted.size() < CONCURRENCY && running.size() < THREADS_MAX) {
      String key = keys.next();
      if (!running.containsKey(key)) {
        keys.remove();
        Optional.ofNullable(scheduled.remove(key)).ifPresent(Cancellable::cancel);
        Call call = new Call(key);
        running.put(key, call);
        counted.add(call);
        call.thread.start();
      }
    }
    busy = !counted.isEmpty();
  }

  private void run(Call call) {
    Requeue result = null;
    try {
      result = reconcile(call, awaitToken(call));
    } catch (Throwable e) {
      if (!call.cancelled) {
        Callbacks.warn(LOG, "reconciling " + call.key + " failed, and will be retried", e);
      }
    } finally {
      finished(call, result);
    }
  }

  private Requeue reconcile(Call call, long token) throws Exception {
    long start = CLOCK.nanoTime();
    Requeue result = null;
    try {
      result = handler.reconcile(call.key, token);
      return Objects.requireNonNull(result, "the reconciler returned null");
    } finally {
      if (!call.cancelled) {
        measures.reconciled(metricsName, CLOCK.nanoTime() - start, result == null);
      }
    }
  }

  /** Waits until the cache is current and, as the last step, the leadership is confirmed. */
  private long awaitToken(Call call) throws Exception {
    while (!call.cancelled) {
      OptionalLong token = confirmLeadership.call();
      if (token.isEmpty()) {
        Thread.sleep(BACKOFF.first());
      } else if (begin(call, token.getAsLong())) {
        return token.getAsLong();
      } else {
        watch.relist();
        listed(call, token.getAsLong());
      }
    }
    throw new InterruptedException();
  }

  private synchronized boolean begin(Call call, long token) {
    if (call.cancelled || token != listedUnder || !watch.isCurrent()) {
      return false;
    }
    call.begun = true;
    call.timer = timers.schedule(SLOW_AFTER, () -> markSlow(call));
    return true;
  }

  private synchronized void listed(Call call, long token) {
    if (call.cancelled) {
      return;
    }
    if (listedUnder != 0 && listedUnder != token) {
      repeatAllKeys(); // there was an election between two checks of the role
      dispatch();
    }
    listedUnder = token;
  }

  private synchronized void markSlow(Call call) {
    if (counted.remove(call)) {
      call.timer = timers.schedule(BLOCKED_AFTER.minus(SLOW_AFTER), () -> markBlocked(call));
      dispatch();
    }
  }

  private void markBlocked(Call call) {
    call.blocked = true;
    Throwable where = new Throwable("the call is here");
    where.setStackTrace(call.thread.getStackTrace());
    LOG.warn(
        "reconciling {} has not returned for {} s", call.key, BLOCKED_AFTER.toSeconds(), where);
  }

  private synchronized void finished(Call call, @Nullable Requeue result) {
    running.remove(call.key);
    counted.remove(call);
    call.timer.cancel();
    if (!call.cancelled) {
      requeue(call.key, result);
    }
    dispatch();
  }

  private void requeue(String key, @Nullable Requeue result) {
    Optional<Duration> delay;
    if (result == null) {
      delay =
          Optional.of(backoffs.merge(key, BACKOFF.first(), (last, first) -> BACKOFF.after(last)));
    } else {
      delay = result.delay;
      backoffs.remove(key);
      if (delay.isEmpty() && !due.contains(key)) {
        pending.remove(key);
      }
    }
    delay.ifPresent(wait -> scheduled.put(key, timers.schedule(wait, () -> enqueue(key))));
  }

  private synchronized int count(ReconcilerCount count) {
    return switch (count) {
      case QUEUED -> due.size() + calls(call -> !call.begun);
      case RUNNING -> calls(call -> call.begun);
      case BLOCKED -> calls(call -> call.blocked);
      case FAILING -> backoffs.size();
    };
  }

  private int calls(Predicate<Call> condition) {
    return (int) running.values().stream().filter(condition).count();
  }

  /** Returns the health problems. They omit keys and exceptions, which every viewer could read. */
  @PublicApi.Excluded
  public synchronized List<NodeCondition> conditions() {
    List<NodeCondition> found = new ArrayList<>();
    if (!closed && running.values().stream().anyMatch(call -> call.blocked)) {
      found.add(new NodeCondition(NodeCondition.Kind.RECONCILER_BLOCKED, name));
    }
    if (backoffs.values().stream().anyMatch(backoff -> backoff.compareTo(FAILING_BACKOFF) > 0)) {
      found.add(new NodeCondition(NodeCondition.Kind.RECONCILER_FAILING, name));
    }
    return found;
  }

  /** Whether a listing, or a call that is not slow yet, is under way. Takes no lock. */
  @PublicApi.Excluded
  public boolean isBusy() {
    return watch.needsListing() || busy;
  }

  public boolean isClosed() {
    return closed;
  }

  /** Stops the watch, and interrupts the running calls without waiting for them. */
  @Override
  public void close() {
    closed = true;
    metrics.cancel();
    watch.close();
    setActive(false);
    closeTimers.run();
  }
}
