package dev.swarm.manager.volume;

import dev.swarm.core.control.volume.HostPathSurvey;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.plan.Requests;
import dev.swarm.core.port.Cancellable;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.spec.HostPathMount;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Surveys the host paths of projects between deploys: for changed services, new nodes and waiting
 * tasks.
 */
public final class HostPathProbe implements CommitListener {
  private static final Duration REPEAT_AFTER = Duration.ofSeconds(5);

  private final Requests state;
  private final HostPathAgents agents;
  private final EventLoop events;
  private volatile boolean leads;

  // Confined to the event loop.
  private boolean asking;
  private boolean changed;
  private Optional<Cancellable> timer = Optional.empty();

  public HostPathProbe(Requests state, HostPathAgents agents, EventLoop events) {
    this.state = state;
    this.agents = agents;
    this.events = events;
  }

  @Override
  public void leading(boolean begins) {
    leads = begins;
    restored(state.snapshot());
  }

  @Override
  public void restored(Snapshot snapshot) {
    if (leads && snapshot.services().stream().anyMatch(HostPathProbe::hasPaths)) {
      events.execute(this::survey);
    }
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (leads && deltas.stream().anyMatch(delta -> mayNeedAnswers(snapshot, delta))) {
      restored(snapshot);
    }
  }

  private static boolean mayNeedAnswers(Snapshot snapshot, Delta delta) {
    return !delta.clusters().isEmpty()
        || delta.nodes().stream()
            .anyMatch(
                node -> node.latest().isReady() && node.before().filter(Node::isReady).isEmpty())
        || delta.services().stream().anyMatch(service -> hasPaths(service.latest()))
        || delta.tasks().stream()
            .map(Delta.Changed::latest)
            .filter(task -> task.isUnscheduled() && !task.status().err().isEmpty())
            .flatMap(task -> snapshot.services().find(task.serviceId()).stream())
            .anyMatch(HostPathProbe::hasPaths);
  }

  private static boolean hasPaths(Service service) {
    return !HostPathMount.of(service.spec()).isEmpty();
  }

  private void survey() {
    changed = asking;
    if (asking || !leads) {
      return;
    }
    timer.ifPresent(Cancellable::cancel);
    List<HostPathSurvey> due = HostPathSurvey.due(state.snapshot());
    if (!due.isEmpty()) {
      asking = true;
      // The next survey repeats one that could not be recorded.
      var unused =
          HostPathAgents.all(due.stream().map(this::askAndRecord))
              .whenComplete((done, failure) -> events.execute(this::surveyed));
    }
  }

  private CompletionStage<Boolean> askAndRecord(HostPathSurvey survey) {
    return agents.ask(survey).thenCompose(answers -> state.submit(survey.record(answers)));
  }

  private void surveyed() {
    asking = false;
    timer = Optional.of(events.schedulePoll(changed ? Duration.ZERO : REPEAT_AFTER, this::survey));
  }
}
