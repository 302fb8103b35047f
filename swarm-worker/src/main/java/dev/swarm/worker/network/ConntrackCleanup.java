package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.Batch;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.Timeouts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes conntrack entries in the background, so that a missing, failing or slow {@code conntrack}
 * does not block other network changes. Thread-safe.
 */
final class ConntrackCleanup {
  private static final Logger LOG = LoggerFactory.getLogger(ConntrackCleanup.class);
  private static final int QUEUED_BATCHES_MAX = 1_000;
  private static final int USAGE_ERROR = 2;
  private static final int UNLISTED_LINES_MAX = 2;

  private final KernelPrograms programs;
  private final Duration waitMax;
  private final Deque<Batch> queue = new ArrayDeque<>();
  private boolean draining;
  private volatile boolean supportsLoadFile = true;
  private volatile boolean failing;

  ConntrackCleanup(KernelPrograms programs, Duration waitMax) {
    this.programs = programs;
    this.waitMax = waitMax;
  }

  /**
   * Queues batches of conntrack deletions. Waits briefly for them, unless earlier ones are still
   * running.
   */
  void delete(List<Batch> batches) {
    synchronized (this) {
      queue.addAll(batches);
      while (queue.size() > QUEUED_BATCHES_MAX + batches.size()) {
        queue.removeFirst();
      }
      if (draining || queue.isEmpty()) {
        return;
      }
      draining = true;
    }
    CompletableFuture<Boolean> drained =
        programs.runsLocally()
            ? CompletableFuture.supplyAsync(this::drain, NodeThreads::startPlatform)
            : programs.runAsync(this::drain);
    Timeouts.completeAfter(drained, false, waitMax.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  private boolean drain() {
    for (Batch batch = next(); batch != null; batch = next()) {
      if (programs.runsLocally() && ConntrackTable.delete(batch)) {
        continue;
      }
      try {
        Batch needed = withoutUnmatched(batch);
        if (!needed.lines().isEmpty()) {
          run(needed);
        }
        failing = false;
      } catch (KernelException e) {
        if (!failing) {
          LOG.warn(
              "cannot delete conntrack entries, so existing flows may stay on stopped tasks until"
                  + " they expire; check that the conntrack package is installed: {}",
              e.getMessage());
        }
        failing = true;
      }
    }
    return true;
  }

  /**
   * Drops the deletions that can match no entry. Each deletion scans the kernel's whole hash table,
   * which takes 10 ms even if it is empty, so one listing is cheaper than a few deletions. An entry
   * can match only if its text contains every value of the filter.
   */
  private Batch withoutUnmatched(Batch batch) throws KernelException {
    if (batch.lines().size() <= UNLISTED_LINES_MAX) {
      return batch;
    }
    Map<String, List<String>> unmatched = new HashMap<>();
    batch
        .lines()
        .forEach(line ->
            unmatched.put(
                line,
                Stream.of(line.split(" ", -1))
                    .filter(word -> !word.startsWith("-"))
                    .toList()
                    .reversed()));
    ProcessResult listing =
        programs.scan(
            NamespaceCommandBuilder.of(batch.namespace(), "conntrack", "-L"),
            entry ->
                unmatched.values().removeIf(values -> values.stream().allMatch(entry::contains)));
    List<String> lines =
        batch.lines().stream()
            .filter(line -> !listing.succeeded() || !unmatched.containsKey(line))
            .toList();
    return new Batch(batch.tool(), batch.namespace(), lines, batch.rowsOnly());
  }

  private synchronized @Nullable Batch next() {
    draining = !queue.isEmpty();
    return queue.poll();
  }

  /**
   * Runs a batch with {@code conntrack -R}, or else line by line: version 1.4.6 lacks that flag.
   */
  private void run(Batch batch) throws KernelException {
    boolean rejected = false;
    if (supportsLoadFile) {
      ProcessResult processResult =
          programs.run(
              NamespaceCommandBuilder.of(batch.namespace(), "conntrack", "-R", "-"), batch.text());
      if (isDone(processResult)) {
        return;
      }
      rejected = processResult.code() == USAGE_ERROR;
    }
    List<ProcessResult> failures = new ArrayList<>();
    for (String line : batch.lines()) {
      String[] command = ("conntrack " + line).split(" ", -1);
      ProcessResult processResult =
          programs.run(NamespaceCommandBuilder.of(batch.namespace(), command), "");
      if (!isDone(processResult)) {
        failures.add(processResult);
      }
    }
    if (!failures.isEmpty()) {
      throw new KernelException("conntrack " + failures.getFirst().failure());
    }
    if (rejected) {
      supportsLoadFile = false;
    }
  }

  private static boolean isDone(ProcessResult processResult) {
    return processResult.succeeded()
        || processResult.message().contains(" 0 flow entries have been deleted");
  }
}
