package dev.swarm.manager.volume;

import dev.swarm.core.control.volume.KeptVolumeCleanup;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.move.VolumeControl;
import dev.swarm.core.plan.Requests;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.wire.VolumeProtocol;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.v1.VolumeReference;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the nodes delete the volumes that {@link KeptVolumeCleanup} names, while any are left. */
final class KeptVolumeRemover extends LeaderListener {
  private static final Logger LOG = LoggerFactory.getLogger(KeptVolumeRemover.class);

  private static final Duration TIME_LIMIT = Duration.ofMinutes(2);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(15);

  private final AgentRequests agents;
  private final EventLoop events;

  // Confined to the event loop.
  private final Set<String> asked = new HashSet<>();
  private boolean scheduled;

  KeptVolumeRemover(Requests state, AgentRequests agents, EventLoop events) {
    super(state);
    this.agents = agents;
    this.events = events;
  }

  @Override
  public void restored(Snapshot snapshot) {
    if (leads() && KeptVolumeCleanup.isPending(snapshot)) {
      events.execute(this::checkSoon);
    }
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (leads() && deltas.stream().anyMatch(KeptVolumeRemover::mayBeginCleanup)) {
      restored(snapshot);
    }
  }

  /** A change of the cluster can end the pause that follows a restore. */
  private static boolean mayBeginCleanup(Delta delta) {
    return delta.services().stream().anyMatch(service -> service.after().isEmpty())
        || !delta.of(StoredKinds.KEPT_VOLUMES).isEmpty()
        || !delta.clusters().isEmpty();
  }

  private void checkSoon() {
    if (!scheduled) {
      scheduled = true;
      events.schedulePoll(CHECK_INTERVAL, this::check);
    }
  }

  private void check() {
    scheduled = false;
    Snapshot snapshot = state.snapshot();
    if (!leads() || !KeptVolumeCleanup.isPending(snapshot)) {
      return;
    }
    for (NodeVolume copy : KeptVolumeCleanup.deletable(snapshot)) {
      if (asked.add(copy.id())) {
        delete(copy);
      }
    }
    if (!KeptVolumeCleanup.finished(snapshot).isEmpty()) {
      var _ = state.submit(KeptVolumeCleanup.forgetFinished());
    }
    checkSoon();
  }

  private void delete(NodeVolume copy) {
    VolumeReference volume = VolumeReference.newBuilder().setName(copy.name()).build();
    var _ =
        agents
            .ask(copy.node(), VolumeProtocol.REMOVE, volume, TIME_LIMIT)
            .thenCompose(
                answer -> state.submit(new VolumeControl(copy.name(), copy.node()).removed()))
            .whenComplete((after, failure) -> {
              if (failure != null) {
                LOG.debug(
                    "cannot delete volume {} of a removed service yet: {}",
                    copy.name(),
                    TransferBroker.explain(failure));
              }
              events.execute(() -> events.schedulePoll(RETRY_AFTER, () -> asked.remove(copy.id())));
            });
  }
}
