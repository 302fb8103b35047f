package dev.swarm.worker.engine.support;

import java.util.concurrent.Flow;
import java.util.concurrent.Semaphore;

/**
 * A {@code Flow.Subscription} that applies back-pressure to one blocking producer. The producer
 * takes a permit for each message, and waits while the subscriber has no demand.
 */
public final class Permits implements Flow.Subscription {
  private static final int PERMITS_MAX = 1 << 20;
  private final Semaphore requested = new Semaphore(0);
  private final Runnable onCancel;
  private volatile boolean cancelled;

  /** {@code onCancel} must wake a producer that is blocked reading its input. */
  public Permits(Runnable onCancel) {
    this.onCancel = onCancel;
  }

  @Override
  public void request(long n) {
    if (requested.availablePermits() < PERMITS_MAX) {
      requested.release((int) Math.min(n, PERMITS_MAX));
    }
  }

  @Override
  public void cancel() {
    cancelled = true;
    requested.release();
    onCancel.run();
  }

  public boolean isCancelled() {
    return cancelled;
  }

  /** Waits until the subscriber requests another message. Returns false if it has cancelled. */
  public boolean take() throws InterruptedException {
    requested.acquire();
    return !cancelled;
  }
}
