package dev.swarm.worker.data.volume;

import dev.swarm.core.base.io.Reason;
import dev.swarm.v1.VolumeInventory;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the node's volumes on request, one scan at a time, so that the results stay in order. */
final class InventoryScanner {
  private static final Logger LOG = LoggerFactory.getLogger(InventoryScanner.class);

  private final NodeMarks marks;
  private final Executor threads;
  private final Consumer<VolumeInventory> report;
  private final AtomicInteger requests = new AtomicInteger();

  InventoryScanner(NodeMarks marks, Executor threads, Consumer<VolumeInventory> report) {
    this.marks = marks;
    this.threads = threads;
    this.report = report;
  }

  /** Starts a scan, or repeats the one in progress. Thread-safe. */
  void request() {
    if (requests.getAndIncrement() == 0) {
      threads.execute(this::scan);
    }
  }

  private void scan() {
    for (int served = requests.get(); served > 0; served = requests.addAndGet(-served)) {
      scanNow();
    }
  }

  /** Scans on the calling thread. */
  synchronized void scanNow() {
    try {
      report.accept(marks.inventory());
    } catch (RuntimeException e) {
      LOG.debug("cannot list this node's volumes until the next scan: {}", Reason.of(e));
    }
  }
}
