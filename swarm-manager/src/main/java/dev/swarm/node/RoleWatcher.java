package dev.swarm.node;

import dev.swarm.core.api.Cancellable;
import dev.swarm.host.NodeThreads;
import dev.swarm.node.client.Callbacks;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a node's role to application code, on a thread that the node does not depend on. */
final class RoleWatcher {
  private static final Logger LOG = LoggerFactory.getLogger(RoleWatcher.class);
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final int INTERVALS_PER_RETRY = 50;

  private RoleWatcher() {}

  /** While {@code retries} is true, the listener is also called every 5 s. */
  static Cancellable start(
      Supplier<LocalRole> role,
      BooleanSupplier ended,
      Consumer<LocalRole> listener,
      BooleanSupplier retries,
      Runnable atEnd) {
    AtomicBoolean cancelled = new AtomicBoolean();
    Runnable watch =
        () -> {
          LocalRole reported = null;
          int waited = 0;
          for (boolean last = false;
              !last && !cancelled.get();
              LockSupport.parkNanos(INTERVAL.toNanos())) {
            last = ended.getAsBoolean();
            LocalRole now = role.get();
            if (now != reported || (retries.getAsBoolean() && ++waited >= INTERVALS_PER_RETRY)) {
              waited = 0;
              reported = now;
              Callbacks.run(
                  () -> listener.accept(now), LOG, "a role listener failed for the role " + now);
            }
          }
          atEnd.run();
        };
    NodeThreads.factory("swarm-role").newThread(watch).start();
    return () -> cancelled.set(true);
  }
}
