package dev.swarm.node.adopt;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.Manager;
import dev.swarm.v1.FinishRestoreRequest;
import dev.swarm.v1.RecoveryGrpc;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resumes orchestration after an adoption, once all nodes that were Ready under Docker have
 * reconnected or the grace period is over. This node counts only when its engine is back, so that
 * its tasks restart next to their volumes. The grace period starts again when the manager restarts,
 * because the nodes must then reconnect again. Thread-safe.
 */
final class OrchestrationHold implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OrchestrationHold.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final int NAMES_LOGGED_MAX = 20;

  private final AdoptionContext context;
  private final ThreadFactory threads;

  // Guarded by this:
  private Optional<Thread> watcher = Optional.empty();
  private Optional<GraceStart> graceStart = Optional.empty();
  private boolean closed;

  private record GraceStart(Manager manager, Instant at, long nanoTime) {}

  OrchestrationHold(AdoptionContext context, ThreadFactory threads) {
    this.context = context;
    this.threads = threads;
  }

  /** Watches the nodes in the background for as long as the journal records the hold. */
  synchronized void watch() {
    if (!closed && watcher.isEmpty()) {
      watcher = Optional.of(threads.newThread(this::run));
      watcher.get().start();
    }
  }

  /** The end of the grace period; empty while no manager runs on this node. */
  Optional<Instant> endsAt(JournalEntry entry) {
    return readyManager().map(manager -> graceStart(manager).at().plus(entry.grace()));
  }

  private Optional<Manager> readyManager() {
    return context.manager().get().filter(Manager::isReady);
  }

  private synchronized GraceStart graceStart(Manager manager) {
    if (graceStart.filter(start -> start.manager() == manager).isEmpty()) {
      graceStart =
          Optional.of(new GraceStart(manager, context.clock().now(), context.clock().nanoTime()));
    }
    return graceStart.orElseThrow();
  }

  private void run() {
    String lastFailure = "";
    while (true) {
      try {
        Optional<JournalEntry> entry = heldOrStop();
        if (entry.isEmpty()) {
          return;
        }
        check(entry.get());
      } catch (RuntimeException e) {
        if (!Thread.currentThread().isInterrupted() && !Reason.of(e).equals(lastFailure)) {
          lastFailure = Reason.of(e);
          LOG.warn("cannot resume orchestration after the adoption, retrying: {}", lastFailure);
        }
      }
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Returns the journal entry while the hold lasts. Otherwise, the watcher must end. */
  private synchronized Optional<JournalEntry> heldOrStop() {
    Optional<JournalEntry> held =
        context
            .journal()
            .read()
            .filter(entry -> !closed && entry.step() == JournalEntry.Step.IMPORTED)
            .filter(context::isAdoptedNode);
    if (held.isEmpty()) {
      watcher = Optional.empty();
      graceStart = Optional.empty();
    }
    return held;
  }

  private void check(JournalEntry entry) {
    if (context.lifecycle().membership().filter(member -> !member.isManager()).isPresent()) {
      recordResumed(); // a demoted node cannot end the hold, and must not block --finish
    }
    Optional<Manager> manager = readyManager();
    if (manager.isEmpty()) {
      return;
    }
    Snapshot state = manager.get().requests().snapshot();
    if (state.holdsStill()) {
      List<String> missing = missing(entry, state);
      long waited = context.clock().nanoTime() - graceStart(manager.get()).nanoTime();
      if (!missing.isEmpty() && waited < entry.grace().toNanos()) {
        return;
      }
      // An exec root that dockerd gets as a flag may have been unknown while dockerd was stopped.
      context.engine().tryRemoveSwarmModeLeftovers();
      resume(manager.get(), missing);
    }
    recordResumed();
  }

  /** Returns the names of the nodes that are not back. A removed node is not awaited. */
  private static List<String> missing(JournalEntry entry, Snapshot state) {
    NodeId self = new NodeId(entry.source().nodeId());
    return Stream.concat(Stream.of(self), entry.awaited().stream().map(NodeId::new))
        .flatMap(id -> Stream.<Node>ofNullable(state.nodes().get(id)))
        .filter(node -> !node.isReady() || (node.id().equals(self) && node.lacksItsEngine()))
        .map(node -> node.description().getHostname())
        .toList();
  }

  private void resume(Manager manager, List<String> missing) {
    // The call reaches the leader even if a promoted manager leads by now.
    var _ =
        RecoveryGrpc.newBlockingStub(manager.localChannel())
            .withDeadlineAfter(CALL_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .finishRestore(FinishRestoreRequest.getDefaultInstance());
    if (missing.isEmpty()) {
      LOG.info("all nodes have reconnected after the adoption; orchestration resumes");
    } else {
      LOG.warn(
          "the adoption's grace period is over; orchestration resumes without {} node(s): {}",
          missing.size(),
          String.join(", ", missing.stream().limit(NAMES_LOGGED_MAX).toList()));
    }
    context.checkpoint().accept("hold-ended");
  }

  private void recordResumed() {
    context
        .journal()
        .update(JournalEntry.Step.IMPORTED, entry -> entry.at(JournalEntry.Step.RESUMED));
  }

  /** Stops watching. The hold stays in the cluster state, for the next start of the node. */
  @Override
  public void close() {
    Optional<Thread> running;
    synchronized (this) {
      closed = true;
      running = watcher;
    }
    if (running.isPresent()) {
      running.get().interrupt();
      try {
        var _ = running.get().join(CALL_TIMEOUT);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
