package dev.swarm.node;

import dev.swarm.core.port.Cancellable;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.Reason;
import dev.swarm.core.retry.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts or stops one component, such as the local manager, to match its desired state, and
 * restarts it with exponential backoff after a failure. Takes one step at a time, on a thread that
 * may block. Thread-safe.
 */
final class Supervisor<T> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
  private static final Backoff RETRIES = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

  /** Starts and stops the component. Only {@link #isWanted} is called concurrently. */
  interface Component<T> {
    boolean isWanted();

    /**
     * Blocks until the component runs. Interrupted if the component is no longer wanted.
     *
     * @param again whether an earlier instance ended by itself
     */
    T start(boolean again) throws IOException;

    /**
     * Completes when the instance has ended, exceptionally after a failure. A normal end is a
     * dismissal: the next instance starts only after {@link Supervisor#reconcile}.
     */
    CompletionStage<Void> ended(T running);

    /** Blocks until the instance has released its resources. */
    void stop(T running);

    /** Removes the data of a component that is no longer wanted. */
    void clear() throws IOException;

    /**
     * Called when an instance has ended normally. The owner must check whether it is still wanted.
     */
    void dismissed();

    /** Called when an instance has started or stopped. */
    void changed();

    /** Called when an instance has failed or did not start. A retry follows after {@code pause}. */
    void failed(String why, Duration pause);
  }

  private final Component<T> component;
  private final EventLoop loop;
  private final Executor blocking;
  private final Deque<T> over = new ArrayDeque<>(); // guarded by this; ended, and not yet stopped
  private volatile Optional<T> running = Optional.empty();
  private volatile String problem = "";
  private volatile boolean dismissed;
  private Optional<Thread> thread = Optional.empty(); // guarded by this
  private boolean busy; // guarded by this
  private boolean checkAgain; // guarded by this
  private boolean overtaken; // guarded by this; the current step was cancelled
  private boolean remains; // guarded by this; there may be data to clear
  private boolean endedBefore; // guarded by this
  private boolean closed; // guarded by this
  private Duration retry = RETRIES.first(); // guarded by this
  private Cancellable timer = () -> {}; // guarded by this

  /**
   * @param loop schedules retries
   * @param blocking runs the steps
   */
  Supervisor(Component<T> component, EventLoop loop, Executor blocking) {
    this.component = component;
    this.loop = loop;
    this.blocking = blocking;
  }

  Optional<T> get() {
    return running;
  }

  /** The last failure; empty if the component is in its desired state. */
  String problem() {
    return problem;
  }

  /** Whether an instance was dismissed and {@link #reconcile} has not been called since. */
  boolean awaitsDecision() {
    return dismissed;
  }

  /** Supervises an instance that the owner started. */
  void adopt(T started) {
    runs(started);
  }

  /** Applies the desired state, which the owner has just confirmed. Does not block. */
  void reconcile() {
    dismissed = false;
    check();
  }

  private synchronized void check() {
    if (closed) {
      return;
    }
    timer.cancel();
    if (!busy) {
      busy = true;
      blocking.execute(this::work);
      return;
    }
    checkAgain = true;
    if (!component.isWanted()) {
      overtaken = true;
      thread.ifPresent(Thread::interrupt);
    }
  }

  private void work() {
    synchronized (this) {
      thread = Optional.of(Thread.currentThread());
    }
    Optional<Exception> failure = Optional.empty();
    try {
      step();
    } catch (IOException e) {
      failure = Optional.of(e);
    } catch (RuntimeException e) {
      LOG.error("internal error while changing this node's role; retrying", e);
      failure = Optional.of(e);
    } finally {
      rest(failure);
    }
  }

  private void step() throws IOException {
    stopEnded();
    boolean wanted = component.isWanted();
    if (dismissed || isClosed()) {
      return;
    }
    if (wanted && running.isEmpty()) {
      leavesRemains();
      T started = component.start(hasEndedBefore());
      runs(started);
      component.changed();
    } else if (!wanted && remains()) {
      Optional<T> unwanted = running;
      running = Optional.empty();
      unwanted.ifPresent(component::stop);
      component.clear();
      cleared();
      component.changed();
    }
  }

  private void stopEnded() {
    while (true) {
      T next;
      synchronized (this) {
        if (over.isEmpty()) {
          return;
        }
        next = over.remove();
      }
      component.stop(next);
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private synchronized boolean hasEndedBefore() {
    return endedBefore;
  }

  private synchronized boolean remains() {
    return remains;
  }

  private synchronized void leavesRemains() {
    remains = true;
  }

  private synchronized void cleared() {
    remains = false;
    endedBefore = false;
    problem = "";
  }

  private void runs(T started) {
    synchronized (this) {
      running = Optional.of(started);
      remains = true;
      problem = "";
    }
    loop.schedule(RETRIES.max(), () -> proven(started));
    component.ended(started).whenComplete((done, failure) -> ended(started, failure));
  }

  /** Resets the backoff after an instance has run for a while. */
  private synchronized void proven(T started) {
    if (running.equals(Optional.of(started))) {
      retry = RETRIES.first();
    }
  }

  private void ended(T what, @Nullable Throwable failure) {
    synchronized (this) {
      if (closed || !running.equals(Optional.of(what))) {
        return; // the supervisor stopped this instance
      }
      running = Optional.empty();
      over.add(what);
      endedBefore = true;
      dismissed = failure == null;
    }
    component.changed();
    if (failure == null) {
      component.dismissed();
      check();
    } else {
      later(Reason.of(failure));
    }
  }

  private synchronized void later(String why) {
    problem = why;
    component.failed(why, retry);
    timer.cancel();
    timer = loop.schedule(retry, this::check);
    retry = RETRIES.after(retry);
  }

  /** Ends a step, and starts the next one immediately if a notification arrived meanwhile. */
  private synchronized void rest(Optional<Exception> failure) {
    boolean interrupted = Thread.interrupted() || overtaken;
    thread = Optional.empty();
    busy = false;
    overtaken = false;
    boolean again = checkAgain;
    checkAgain = false;
    notifyAll();
    if (again) {
      check();
    } else if (failure.isPresent() && !interrupted && !closed) {
      later(Reason.of(failure.get()));
    }
  }

  /** Stops the component and waits for it. */
  @Override
  public void close() {
    boolean interrupted = false;
    synchronized (this) {
      closed = true;
      timer.cancel();
      overtaken = true;
      thread.ifPresent(Thread::interrupt);
      while (busy) {
        try {
          wait();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    }
    stopEnded();
    Optional<T> last = running;
    running = Optional.empty();
    last.ifPresent(component::stop);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
