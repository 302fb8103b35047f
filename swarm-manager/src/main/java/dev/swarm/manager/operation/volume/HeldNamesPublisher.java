package dev.swarm.manager.operation.volume;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.data.volume.ComposeNames;
import dev.swarm.core.data.volume.HeldVolumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.operation.image.ImageVolumeQuery;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.v1.HeldNames;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Sends each node the container names and the volumes that it must hold in its engine, so that
 * Docker Compose cannot take the names, and a prune cannot delete the volumes. See {@link
 * ComposeNames} and {@link HeldVolumes}.
 */
final class HeldNamesPublisher implements CommitListener {
  private static final Duration TIME_LIMIT = Duration.ofMinutes(1);

  /**
   * How often a node's lists are sent again. That makes up for a failed request, and for a restart
   * of the daemon that did not change the node's state.
   */
  private static final Duration REPEAT_AFTER = Duration.ofSeconds(30);

  private final Supplier<Snapshot> state;
  private final BiFunction<NodeId, HeldNames, CompletionStage<?>> agents;
  private final EventLoop events;
  private final AtomicBoolean due = new AtomicBoolean();
  private volatile boolean leads;

  // Confined to the event loop.
  private final Map<NodeId, HeldNames> sent = new HashMap<>();
  private final Set<NodeId> toRepeat = new HashSet<>();

  HeldNamesPublisher(
      Supplier<Snapshot> state,
      BiFunction<NodeId, HeldNames, CompletionStage<?>> agents,
      EventLoop events) {
    this.state = state;
    this.agents = agents;
    this.events = events;
  }

  static HeldNamesPublisher of(Requests state, AgentRequests agents, EventLoop events) {
    return new HeldNamesPublisher(
        state::snapshot,
        (node, names) -> agents.ask(node, VolumeProtocol.HOLD_NAMES, names, TIME_LIMIT),
        events);
  }

  @Override
  public void leading(boolean begins) {
    leads = begins;
    events.execute(() -> resend(List.copyOf(sent.keySet())));
  }

  @Override
  public void restored(Snapshot snapshot) {
    publishSoon();
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (!leads) {
      return;
    }
    List<NodeId> changed =
        deltas.stream()
            .flatMap(delta -> delta.nodes().stream())
            .filter(node ->
                node.before().filter(HeldNamesPublisher::holdsNames).isPresent()
                    != node.after().filter(HeldNamesPublisher::holdsNames).isPresent())
            .map(node -> node.latest().id())
            .toList();
    if (!changed.isEmpty()) {
      events.execute(() -> resend(changed));
    } else if (deltas.stream()
        .anyMatch(delta -> ComposeNames.mayChange(delta) || HeldVolumes.mayChange(delta))) {
      publishSoon();
    }
  }

  private static boolean holdsNames(Node node) {
    return node.isReady() && node.runsSupportedDaemon() && ImageVolumeQuery.keepsVolumes(node);
  }

  private void publishSoon() {
    if (leads && !due.getAndSet(true)) {
      events.execute(this::publish);
    }
  }

  private void publish() {
    due.set(false);
    if (!leads) {
      return;
    }
    Snapshot snapshot = state.get();
    Map<NodeId, HeldNames> wanted = ComposeNames.byNode(snapshot);
    Map<NodeId, SortedSet<String>> volumes = HeldVolumes.byNode(snapshot);
    for (Node node : snapshot.nodes().values()) {
      // A new leader sends the empty lists too, because a node may have missed a removal.
      HeldNames names =
          wanted.getOrDefault(node.id(), HeldNames.getDefaultInstance()).toBuilder()
              .addAllVolumes(volumes.getOrDefault(node.id(), Collections.emptySortedSet()))
              .build();
      if (holdsNames(node) && !names.equals(sent.put(node.id(), names))) {
        var _ =
            agents
                .apply(node.id(), names)
                .whenComplete((answer, failure) ->
                    events.execute(() -> answered(node.id(), names, failure == null)));
      }
    }
  }

  private void answered(NodeId node, HeldNames names, boolean succeeded) {
    if (succeeded && names.equals(HeldNames.getDefaultInstance())) {
      return;
    }
    if (toRepeat.isEmpty()) {
      events.schedulePoll(REPEAT_AFTER, this::repeat);
    }
    toRepeat.add(node);
  }

  private void repeat() {
    resend(toRepeat);
    toRepeat.clear();
  }

  private void resend(Collection<NodeId> nodes) {
    nodes.forEach(sent::remove);
    publishSoon();
  }
}
