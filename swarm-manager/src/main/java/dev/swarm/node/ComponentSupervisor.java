package dev.swarm.node;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Backoff;
import dev.swarm.core.base.io.Reason;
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
 * Starts or stops one component, such as the local manager, to match its desired state. Restarts it
 * with exponential backoff after a failure. Runs one start or stop at a time, on a thread that may
 * block. Thread-safe.
 */
final class ComponentSupervisor<T> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ComponentSupervisor.class);
  private static final Backoff RETRIES = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

  /**
   * The service that a supervisor starts and stops. Calls to {@link #start}, {@link #stop} and
   * {@link #clear} never overlap; the other methods may run concurrently with them.
   */
  interface Component<T> {
    boolean isWanted();

    /**
     * Blocks until the component runs. Interrupted if the component is no longer wanted.
     *
     * @param again whether the last instance ended by itself without an error
     */
    T start(boolean again) throws IOException;

    /**
     * Completes when the instance has ended, exceptionally after a failure. After a normal end, no
     * new instance starts until {@link ComponentSupervisor#reconcile} is called.
     */
    CompletionStage<Void> ended(T running);

    /** Blocks until the instance has released its resources. */
    void stop(T running);

    /** Removes the data of a component that is no longer wanted. */
    void clear() throws IOException;

    /**
     * Called when the component stopped by itself without an error. It restarts only after {@link
     * ComponentSupervisor#reconcile}.
     */
    void dismissed();

    void changed();

    /** Called when an instance has failed or did not start. A retry follows after {@code pause}. */
    void failed(String why, Duration pause);
  }

  private final Component<T> component;
  private final EventLoop loop;
  private final Executor blocking;
  private final Deque<T> endedInstances =
      new ArrayDeque<>(); // guarded by this; ended, and not yet stopped
  private volatile Optional<T> running = Optional.empty();
  private volatile String problem = "";
  private volatile boolean dismissed;
  private Optional<Thread> thread = Optional.empty(); // guarded by this
  private boolean busy; // guarded by this
  private boolean checkAgain; // guarded by this
  private boolean stepCancelled; // guarded by this; the current step was cancelled
  private boolean needsClearing; // guarded by this; there may be data to clear
  private boolean dismissedBefore; // guarded by this
  private boolean closed; // guarded by this
  private Duration retry = RETRIES.first(); // guarded by this
  private Cancellable timer = () -> {}; // guarded by this

  ComponentSupervisor(Component<T> component, EventLoop loop, Executor blocking) {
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

  /**
   * Whether the component stopped by itself without an error, and waits for {@link #reconcile} to
   * restart it.
   */
  boolean awaitsDecision() {
    return dismissed;
  }

  void adopt(T started) {
    markRunning(started);
  }

  /** Starts or stops the component to match its desired state. Does not block. */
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
      stepCancelled = true;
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
      finishStep(failure);
    }
  }

  private void step() throws IOException {
    stopEnded();
    boolean wanted = component.isWanted();
    if (dismissed || isClosed()) {
      return;
    }
    if (wanted && running.isEmpty()) {
      markNeedsClearing();
      T started = component.start(wasDismissed());
      markRunning(started);
      component.changed();
    } else if (!wanted && needsClearing()) {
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
        if (endedInstances.isEmpty()) {
          return;
        }
        next = endedInstances.remove();
      }
      component.stop(next);
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private synchronized boolean wasDismissed() {
    return dismissedBefore;
  }

  private synchronized boolean needsClearing() {
    return needsClearing;
  }

  private synchronized void markNeedsClearing() {
    needsClearing = true;
  }

  private synchronized void cleared() {
    needsClearing = false;
    dismissedBefore = false;
    problem = "";
  }

  private void markRunning(T started) {
    synchronized (this) {
      running = Optional.of(started);
      needsClearing = true;
      problem = "";
    }
    loop.schedule(RETRIES.max(), () -> resetBackoff(started));
    component.ended(started).whenComplete((done, failure) -> ended(started, failure));
  }

  /** Resets the restart backoff if {@code started} is still running, 30 s after its start. */
  private synchronized void resetBackoff(T started) {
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
      endedInstances.add(what);
      dismissedBefore = failure == null;
      dismissed = failure == null;
    }
    component.changed();
    if (failure == null) {
      component.dismissed();
      check();
    } else {
      retryLater(Reason.of(failure));
    }
  }

  private synchronized void retryLater(String why) {
    problem = why;
    component.failed(why, retry);
    timer.cancel();
    timer = loop.schedule(retry, this::check);
    retry = RETRIES.after(retry);
  }

  /**
   * Runs after starting or stopping the component. Performs any check of the desired state that was
   * requested meanwhile; otherwise schedules a retry if the step failed.
   */
  private synchronized void finishStep(Optional<Exception> failure) {
    boolean interrupted = Thread.interrupted() || stepCancelled;
    thread = Optional.empty();
    busy = false;
    stepCancelled = false;
    boolean again = checkAgain;
    checkAgain = false;
    notifyAll();
    if (again) {
      check();
    } else if (failure.isPresent() && !interrupted && !closed) {
      retryLater(Reason.of(failure.get()));
    }
  }

  @Override
  public void close() {
    boolean interrupted = false;
    synchronized (this) {
      closed = true;
      timer.cancel();
      stepCancelled = true;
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
