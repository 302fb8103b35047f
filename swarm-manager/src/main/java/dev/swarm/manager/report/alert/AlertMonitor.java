package dev.swarm.manager.report.alert;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.model.AlertReceiver;
import dev.swarm.core.report.alert.AlertControl;
import dev.swarm.core.report.alert.AlertDelivery;
import dev.swarm.core.report.alert.ProblemTracker;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.v1.Alert;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.Problem;
import dev.swarm.v1.ReceiverSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the swarm's health periodically, and delivers the alerts. It has no timer while the swarm
 * has no receiver.
 *
 * <p>The leader commits an alert before it sends the alert, and commits the delivery afterwards, so
 * an election can repeat a message but cannot lose one. A follower checks only while it knows no
 * leader, and reports only a lost quorum.
 */
public final class AlertMonitor implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(AlertMonitor.class);
  private static final Duration PERIOD = Duration.ofSeconds(10);

  /** A receiver has one outbox in the Raft log, and a {@code local} one on each manager. */
  private record OutboxId(ReceiverSpec receiver, boolean local) {}

  private final Requests requests;
  private final ReplicatedLog log;
  private final Supplier<CompletionStage<Diagnosis>> checkup;
  private final AlertSender sender;
  private final QuorumAlertStore quorumAlerts;
  private final EventLoop events;
  private final Clock clock;
  private final AtomicBoolean running = new AtomicBoolean();

  // Only the event loop uses the following.
  private final Set<OutboxId> sending = new HashSet<>();
  private final Map<OutboxId, AlertDelivery> deliveries = new HashMap<>();
  private @Nullable ProblemTracker quorumTracker;
  private @Nullable ProblemTracker leaderTracker;

  public AlertMonitor(
      Requests requests,
      ReplicatedLog log,
      Supplier<CompletionStage<Diagnosis>> checkup,
      AlertSender sender,
      QuorumAlertStore quorumAlerts,
      EventLoop events,
      Clock clock) {
    this.requests = requests;
    this.log = log;
    this.checkup = checkup;
    this.sender = sender;
    this.quorumAlerts = quorumAlerts;
    this.events = events;
    this.clock = clock;
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    restored(snapshot);
  }

  @Override
  public void restored(Snapshot snapshot) {
    if (!snapshot.table(StoredKinds.ALERT_RECEIVERS).isEmpty() && !running.getAndSet(true)) {
      var _ = events.schedule(PERIOD, this::check);
    }
  }

  private void check() {
    running.set(false);
    restored(requests.snapshot());
    ReplicatedLog.Leadership leadership = log.leadership();
    if (!running.get()) {
      quorumTracker = null;
      leaderTracker = null;
      deliveries.clear();
    } else if (leadership.self() || leadership.leaderId().isEmpty()) {
      checkup
          .get()
          .whenComplete((found, error) -> {
            if (error == null) {
              events.execute(() -> observe(found.problems(), leadership.self()));
            } else {
              LOG.warn("cannot check the swarm's health for alerts: {}", Reason.of(error));
            }
          });
    } else {
      observe(List.of(), false);
    }
  }

  private void observe(List<Problem> problems, boolean leads) {
    List<Problem> noQuorum = problems.stream().filter(ProblemKind.NO_QUORUM::matches).toList();
    ProblemTracker quorum = observed(quorumTracker, noQuorum);
    quorumTracker = quorum;
    leaderTracker = leads && noQuorum.isEmpty() ? observed(leaderTracker, problems) : null;
    List<AlertReceiver> receivers = AlertControl.receivers(requests.snapshot());
    deliveries
        .keySet()
        .removeIf(
            id -> receivers.stream().noneMatch(one -> one.info().getSpec().equals(id.receiver())));
    for (AlertReceiver receiver : receivers) {
      ReceiverSpec spec = receiver.info().getSpec();
      if (!receiver.isHeartbeat()) {
        update(new OutboxId(spec, true), receiver, quorumAlerts.get(receiver.id()), quorum);
      }
      if (leaderTracker != null) {
        update(new OutboxId(spec, false), receiver, receiver.info().getOutbox(), leaderTracker);
      }
    }
  }

  private ProblemTracker observed(@Nullable ProblemTracker known, List<Problem> problems) {
    ProblemTracker tracker = known == null ? new ProblemTracker() : known;
    tracker.observe(problems, clock.now(), clock.nanoTime());
    return tracker;
  }

  private void update(
      OutboxId id, AlertReceiver receiver, AlertOutbox before, ProblemTracker tracker) {
    AlertOutbox after = tracker.update(before, receiver);
    if (sending.add(id)) {
      store(id, before, after)
          .thenComposeAsync(outbox -> deliver(id, receiver, after), events::execute)
          .whenCompleteAsync(
              (outbox, error) -> {
                sending.remove(id);
                if (error != null) {
                  LOG.info(
                      "cannot record the alerts for {}; retrying: {}", receiver, Reason.of(error));
                }
              },
              events::execute);
    }
  }

  private CompletionStage<AlertOutbox> deliver(
      OutboxId id, AlertReceiver receiver, AlertOutbox outbox) {
    AlertDelivery delivery = deliveries.computeIfAbsent(id, _ -> new AlertDelivery());
    Optional<List<Alert>> changedAlerts =
        delivery.next(outbox, receiver.isHeartbeat(), clock.nanoTime());
    if (changedAlerts.isEmpty() || receiver.isSilenced(clock.now())) {
      return CompletableFuture.completedStage(outbox);
    }
    return sender
        .send(id.receiver(), changedAlerts.get(), outbox)
        .thenComposeAsync(
            response -> {
              if (!response.failure().isEmpty()
                  && !response.failure().equals(outbox.getFailure())) {
                LOG.warn("a request to {} failed; retrying: {}", receiver, response.failure());
              }
              return store(
                  id,
                  outbox,
                  delivery.after(outbox, changedAlerts.get(), response, clock.nanoTime()));
            },
            events::execute);
  }

  private CompletionStage<AlertOutbox> store(OutboxId id, AlertOutbox before, AlertOutbox after) {
    if (!before.equals(after)) {
      if (!id.local()) {
        return requests.submit(AlertControl.store(id.receiver(), before, after));
      }
      quorumAlerts.put(id.receiver().getName(), after);
    }
    return CompletableFuture.completedStage(after);
  }
}
