package dev.swarm.manager.operation.volume;

import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.v1.ListVolumesRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Asks nodes when their conflicting copies were last written, and records the answers for health
 * reports. A node must read the times of all files, so only the leader asks, and only once.
 */
public final class LastWriteProbe implements CommitListener {
  private static final Duration TIME_LIMIT = Duration.ofMinutes(10);

  private final Requests state;
  private final TransferBroker broker;

  /** The names of the volumes that have conflicts. */
  private final Set<String> disputed = new TreeSet<>();

  /**
   * For each copy, its mark and its node's status when the node was last asked. The node is asked
   * again only if one of them changes.
   */
  private final Map<String, List<Object>> asked = new HashMap<>();

  private boolean leads;

  public LastWriteProbe(Requests state, TransferBroker broker) {
    this.state = state;
    this.broker = broker;
  }

  @Override
  public void leading(boolean begins) {
    leads = begins;
    asked.clear();
    restored(state.snapshot());
  }

  @Override
  public void restored(Snapshot snapshot) {
    disputed.clear();
    if (leads) {
      snapshot.table(StoredKinds.VOLUMES).stream().forEach(copy -> disputed.add(copy.name()));
      committed(snapshot, List.of());
    }
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (!leads) {
      return;
    }
    for (Delta delta : deltas) {
      delta.of(StoredKinds.VOLUMES).forEach(copy -> disputed.add(copy.latest().name()));
    }
    disputed.removeIf(name -> VolumeConflict.of(snapshot, name).isEmpty());
    if (disputed.isEmpty()) {
      asked.clear();
    }
    disputed.stream()
        .flatMap(name -> VolumeConflict.of(snapshot, name).stream())
        .flatMap(VolumeConflict::copies)
        .filter(copy -> copy.mark().getDataId() != 0 && copy.mark().getLastWrite() == 0)
        .filter(copy -> Volumes.writing(snapshot, copy).findAny().isEmpty())
        .forEach(copy ->
            snapshot
                .nodes()
                .find(copy.node())
                .filter(Node::isReady)
                .ifPresent(node -> ask(copy, node)));
  }

  private void ask(NodeVolume copy, Node node) {
    List<Object> attempt = List.of(copy.mark(), node.status());
    if (attempt.equals(asked.put(copy.id(), attempt))) {
      return;
    }
    ListVolumesRequest request =
        ListVolumesRequest.newBuilder().setName(copy.name()).setSizes(true).build();
    // A failure is ignored. Health then reports the time of the last write as unknown.
    var _ =
        broker
            .agents()
            .ask(node.id(), VolumeProtocol.LIST, request, TIME_LIMIT)
            .thenCompose(answer -> state.submit(InventoryControl.recordLastWrite(copy, answer)));
  }
}
