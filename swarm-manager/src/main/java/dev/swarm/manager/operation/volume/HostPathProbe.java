package dev.swarm.manager.operation.volume;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.control.volume.HostPathSurvey;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Indexes;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Requests;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Asks the nodes where the host paths of projects have data, between deploys. A changed service, a
 * node that becomes Ready and a task that waits for a node each start such a survey.
 */
public final class HostPathProbe extends LeaderListener {
  private static final Duration REPEAT_AFTER = Duration.ofSeconds(5);

  private final HostPathAgents agents;
  private final EventLoop events;

  // Confined to the event loop.
  /** The stacks that the next survey covers, including those of the last one. */
  private final Set<String> stacks = new HashSet<>();

  /** The nodes that the next survey asks about all stacks. */
  private final Set<NodeId> nodes = new HashSet<>();

  private boolean asking;
  private boolean changed;
  private Optional<Cancellable> timer = Optional.empty();

  public HostPathProbe(Requests state, HostPathAgents agents, EventLoop events) {
    super(state);
    this.agents = agents;
    this.events = events;
  }

  @Override
  public void restored(Snapshot snapshot) {
    if (leads()) {
      surveySoon(snapshot.services().groups(Indexes.HOST_PATH_USERS), List.of());
    }
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (!leads() || snapshot.services().groups(Indexes.HOST_PATH_USERS).isEmpty()) {
      return;
    }
    for (Delta delta : deltas) {
      if (delta.clusters().isEmpty()) {
        surveySoon(changedStacks(snapshot, delta), newlyReady(delta));
      } else {
        restored(snapshot);
      }
    }
  }

  /** Returns the projects with host paths whose service has changed, or whose task waits. */
  private static List<String> changedStacks(Snapshot snapshot, Delta delta) {
    return Stream.concat(
            delta.services().stream().map(Delta.Changed::latest),
            delta.tasks().stream()
                .map(Delta.Changed::latest)
                .filter(task -> task.isUnscheduled() && !task.status().err().isEmpty())
                .flatMap(task -> snapshot.services().find(task.serviceId()).stream()))
        .flatMap(service -> Indexes.HOST_PATH_USERS.groupsOf(service).stream())
        .toList();
  }

  private static List<NodeId> newlyReady(Delta delta) {
    return delta.nodes().stream()
        .filter(node -> node.latest().isReady() && node.before().filter(Node::isReady).isEmpty())
        .map(node -> node.latest().id())
        .toList();
  }

  private void surveySoon(Collection<String> someStacks, List<NodeId> someNodes) {
    if (!someStacks.isEmpty() || !someNodes.isEmpty()) {
      events.execute(() -> {
        stacks.addAll(someStacks);
        nodes.addAll(someNodes);
        survey();
      });
    }
  }

  private void survey() {
    changed = asking;
    if (asking || !leads()) {
      return;
    }
    timer.ifPresent(Cancellable::cancel);
    List<HostPathSurvey> due = HostPathSurvey.due(state.snapshot(), stacks, nodes);
    stacks.clear();
    nodes.clear();
    due.forEach(survey -> stacks.add(survey.stack()));
    if (!due.isEmpty()) {
      asking = true;
      // A failure is ignored: these stacks stay in the set, so the next survey covers them.
      var _ =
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
