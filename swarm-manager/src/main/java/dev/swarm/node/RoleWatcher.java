package dev.swarm.node;

import dev.swarm.core.port.Cancellable;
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

  private RoleWatcher() {}

  static Cancellable start(
      Supplier<LocalRole> role,
      BooleanSupplier ended,
      Consumer<LocalRole> listener,
      Runnable atEnd) {
    AtomicBoolean cancelled = new AtomicBoolean();
    Runnable watch =
        () -> {
          LocalRole reported = null;
          for (boolean last = false;
              !last && !cancelled.get();
              LockSupport.parkNanos(INTERVAL.toNanos())) {
            last = ended.getAsBoolean();
            LocalRole now = role.get();
            if (now != reported) {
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
