package dev.swarm.manager.report.health;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.report.event.EventRecorder;
import dev.swarm.core.report.event.ProblemEvents;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.loop.CommitListener;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the swarm's health periodically on the leader, and records the problems as events. */
public final class ProblemRecorder implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(ProblemRecorder.class);

  private final Requests requests;
  private final Supplier<CompletionStage<Diagnosis>> checkup;
  private final EventLoop events;

  /** Present while this manager leads. Only the event loop uses it. */
  private @Nullable Cancellable timer;

  public ProblemRecorder(
      Requests requests, Supplier<CompletionStage<Diagnosis>> checkup, EventLoop events) {
    this.requests = requests;
    this.checkup = checkup;
    this.events = events;
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {}

  /** A new leader waits for one period, in which it hears from the nodes. */
  @Override
  public void leading(boolean leads) {
    events.execute(() -> {
      if (timer != null) {
        timer.cancel();
      }
      timer = leads ? events.schedule(ProblemEvents.PERIOD, this::check) : null;
    });
  }

  private void check() {
    timer = events.schedule(ProblemEvents.PERIOD, this::check);
    if (!EventRecorder.isOn(requests.snapshot())) {
      return;
    }
    var _ =
        checkup
            .get()
            .thenCompose(found -> requests.submit(ProblemEvents.record(found.problems())))
            .whenComplete((_, error) -> {
              if (error != null) {
                LOG.debug("cannot record the swarm's problems; retrying: {}", Reason.of(error));
              }
            });
  }
}
