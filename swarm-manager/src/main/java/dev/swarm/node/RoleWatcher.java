package dev.swarm.node;

import dev.swarm.core.api.Cancellable;
import dev.swarm.host.NodeThreads;
import dev.swarm.node.client.Callbacks;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a node's role to application code, on a thread that the node does not depend on. */
final class RoleWatcher {
  private static final Logger LOG = LoggerFactory.getLogger(RoleWatcher.class);
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final Duration INTERVAL_IN_SWARM = Duration.ofSeconds(1);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

  /** When a listener is called. */
  enum Calls {
    /** Within 0.1 s after the role has changed, or 1 s after a manager has reported an error. */
    ON_CHANGE,
    /**
     * Within 0.1 s after the node has got a role, and then every second. That costs an idle node
     * less, and suits a listener that finds out itself whether it has work.
     */
    PERIODIC
  }

  /** Supplies a node's role. */
  interface Source {
    LocalRole role();

    /**
     * Waits until the role may differ from {@code seen}, for at most {@code limit}.
     *
     * @return false, without waiting, if nothing would signal the change
     */
    default boolean awaitChange(LocalRole seen, Duration limit) throws InterruptedException {
      return false;
    }
  }

  private RoleWatcher() {}

  /** While {@code retries} is true, the listener is called after a change, and every 5 s. */
  static Cancellable start(
      Source source,
      BooleanSupplier ended,
      Calls calls,
      Consumer<LocalRole> listener,
      BooleanSupplier retries,
      Runnable atEnd) {
    AtomicBoolean cancelled = new AtomicBoolean();
    Runnable watch =
        () -> {
          LocalRole reported = null;
          Deadline retry = nextRetry();
          boolean last = false;
          while (!last && !cancelled.get()) {
            last = ended.getAsBoolean();
            LocalRole now = source.role();
            boolean periodic = calls == Calls.PERIODIC && now != LocalRole.NONE;
            boolean due = retries.getAsBoolean() ? retry.isExpired() : periodic;
            if (now != reported || due) {
              reported = now;
              Callbacks.run(
                  () -> listener.accept(now), LOG, "a role listener failed for the role " + now);
              retry = nextRetry();
            }
            if (periodic) {
              LockSupport.parkNanos(INTERVAL_IN_SWARM.toNanos());
            } else {
              awaitChange(source, now);
            }
          }
          atEnd.run();
        };
    NodeThreads.factory("swarm-role").newThread(watch).start();
    return () -> cancelled.set(true);
  }

  private static Deadline nextRetry() {
    return Deadline.after(RETRY_AFTER.toNanos(), TimeUnit.NANOSECONDS);
  }

  private static void awaitChange(Source source, LocalRole seen) {
    try {
      if (!source.awaitChange(seen, INTERVAL_IN_SWARM)) {
        LockSupport.parkNanos(INTERVAL.toNanos());
      }
    } catch (InterruptedException _) {
      // Only a cancellation or the node's end stops the watch.
    }
  }
}
