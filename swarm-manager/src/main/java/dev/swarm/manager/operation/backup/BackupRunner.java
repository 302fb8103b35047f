package dev.swarm.manager.operation.backup;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupDates;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.v1.BackupOperation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the scheduled backups on the leader, and takes the running operation through its phases.
 * Without a stored plan it does nothing.
 */
public final class BackupRunner implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(BackupRunner.class);

  /**
   * The longest time between two checks of the schedule. It bounds the delay after a change of the
   * clock, or after orchestration has resumed.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Requests requests;
  private final BackupHost host;
  private final EventLoop events;
  private final Clock clock;
  private volatile boolean leads;
  private volatile @Nullable PhaseRun current;
  private Cancellable timer = () -> {}; // on the event loop

  public BackupRunner(Requests requests, BackupHost host, EventLoop events, Clock clock) {
    this.requests = requests;
    this.host = host;
    this.events = events;
    this.clock = clock;
  }

  /** Returns the operation with its current progress as the message, if this manager runs it. */
  public BackupOperation withProgress(BackupOperation operation) {
    PhaseRun run = current;
    return run != null && run.steps().equals(BackupSteps.of(operation))
        ? operation.toBuilder().setMessage(run.progress()).build()
        : operation;
  }

  @Override
  public void leading(boolean begins) {
    leads = begins;
    if (!requests.snapshot().table(StoredKinds.BACKUPS).isEmpty()) {
      events.execute(() -> {
        stop();
        check();
      });
    }
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (leads && deltas.stream().anyMatch(delta -> !delta.of(StoredKinds.BACKUPS).isEmpty())) {
      events.execute(this::check);
    }
  }

  private void stop() {
    PhaseRun run = current;
    if (run != null) {
      run.cancel();
      current = null;
      host.clear();
    }
  }

  private void check() {
    timer.cancel();
    Snapshot state = requests.snapshot();
    Optional<BackupOperation> running = BackupCatalog.running(state).filter(one -> leads);
    PhaseRun run = current;
    if (run != null && running.map(BackupSteps::of).equals(Optional.of(run.steps()))) {
      return;
    }
    stop();
    if (running.isPresent()) {
      start(running.get(), state);
    } else if (leads && BackupDates.isScheduleAhead(state, clock.now())) {
      requests.submit(BackupDates.rewindSchedule(clock.now()));
      timer = events.schedule(RETRY_DELAY, this::check);
    } else if (leads && BackupCatalog.plan(state).getEnabled()) {
      Duration left =
          BackupControl.due(state)
              .map(at -> Duration.between(clock.now(), at))
              .orElse(CHECK_INTERVAL);
      if (left.isPositive()) {
        timer =
            events.schedule(
                left.compareTo(CHECK_INTERVAL) < 0 ? left : CHECK_INTERVAL, this::check);
      } else {
        requests.submit(BackupControl.runIfDue());
        timer = events.schedule(RETRY_DELAY, this::check);
      }
    }
  }

  private void start(BackupOperation operation, Snapshot state) {
    PhaseRun run = new PhaseRun(operation, state, requests, host, events, clock);
    current = run;
    run.start()
        .handle((done, failure) ->
            failure == null ? CompletableFuture.completedStage(state) : fail(run, failure))
        .thenCompose(recorded -> recorded)
        .whenComplete((done, unrecorded) ->
            events.schedule(unrecorded == null ? Duration.ZERO : RETRY_DELAY, () -> ended(run)));
  }

  private void ended(PhaseRun run) {
    if (current == run) {
      stop();
      check();
    }
  }

  /**
   * Records that the operation has failed. Records nothing if the run is outdated, or one of its
   * steps was rejected: this leader or the next then repeats the phase.
   */
  private CompletionStage<Snapshot> fail(PhaseRun run, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!leads || current != run || cause instanceof Rejection.RejectedException) {
      return CompletableFuture.failedStage(failure);
    }
    LOG.warn(
        "a backup operation failed in phase {}: {}",
        run.steps().phase(),
        Printable.of(Reason.of(failure)));
    return requests.submit(run.steps().fail(Reason.of(failure)));
  }
}
