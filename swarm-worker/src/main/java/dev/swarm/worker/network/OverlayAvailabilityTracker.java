package dev.swarm.worker.network;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node can take overlay tasks. It cannot if nftables does not work, or if
 * applying the network configuration keeps failing for another reason.
 */
final class OverlayAvailabilityTracker {
  private static final Logger LOG = LoggerFactory.getLogger(OverlayAvailabilityTracker.class);
  private static final Duration PROBE_AGAIN_AFTER = Duration.ofSeconds(2);

  /**
   * The number of failed changes after which nftables is probed. A single failure may be just a
   * timeout.
   */
  private static final int FAILURES_BEFORE_PROBE = 2;

  /**
   * How long failures are tolerated: a removed network's VXLAN ID stays in use for a few seconds.
   */
  private static final Duration FAILING_MAX = Duration.ofSeconds(10);

  private final EventLoop loop;
  private final Supplier<String> probe;
  private int failures;
  private boolean failingTooLong;
  private Cancellable failureTimer = () -> {};
  private volatile String reason = "";
  private volatile Runnable listener = () -> {};

  /** Creates a tracker. {@code probe} returns why nftables does not work, or "". */
  OverlayAvailabilityTracker(EventLoop loop, Supplier<String> probe) {
    this.loop = loop;
    this.probe = probe;
  }

  /** Tests nftables now and every 2 s until it works. Meanwhile the node takes no overlay tasks. */
  void probeUntilAvailable() {
    String problem = probe.get();
    if (!problem.isEmpty()) {
      unavailable(problem);
      loop.schedule(PROBE_AGAIN_AFTER, this::probeUntilAvailable);
    } else if (failures == 0) {
      succeeded();
    }
  }

  /** Records a failure to configure the kernel's networks. Call on the event loop. */
  void failed(String error) {
    if (++failures == 1) {
      failureTimer = loop.schedule(FAILING_MAX, () -> failingTooLong = true);
    }
    if (reason.isEmpty() && failures >= FAILURES_BEFORE_PROBE) {
      String problem = probe.get();
      if (!problem.isEmpty() || failingTooLong) {
        unavailable(problem.isEmpty() ? error : problem);
      }
    }
  }

  /**
   * Records that the kernel's networks are configured, which allows overlay tasks. Call on the
   * event loop.
   */
  void succeeded() {
    failures = 0;
    failingTooLong = false;
    failureTimer.cancel();
    if (!reason.isEmpty()) {
      LOG.info("overlay networking works again; this node accepts overlay tasks");
      reason = "";
      listener.run();
    }
  }

  /**
   * Stops accepting tasks on overlay networks. Keeps the first reason, because changing it makes
   * the agent register with the managers again.
   */
  private void unavailable(String why) {
    if (reason.isEmpty()) {
      LOG.warn("this node accepts no overlay tasks until this error is fixed: {}", why);
      reason = why;
      listener.run();
    }
  }

  /** Why the node cannot take overlay tasks; empty if it can. Thread-safe. */
  String reason() {
    return reason;
  }

  /** Sets the listener for changes of {@link #reason}. Thread-safe. */
  void onChange(Runnable changed) {
    listener = changed;
  }
}
