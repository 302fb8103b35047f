package dev.swarm.core.data.volume;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.store.Change;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;

/** The database's node has reported the mark of its volume. */
abstract class MarkedVolumeScenario extends VolumeScenario {
  static final VolumeMark WRITTEN = VolumeMark.newBuilder().setDataId(7).setGeneration(10).build();
  static final VolumeMark SENT = VolumeMarks.sent(WRITTEN, 20);
  static final VolumeMark RECEIVED = VolumeMarks.received(SENT);

  @BeforeEach
  void reportFirstCopy() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    report(a, WRITTEN);
  }

  void report(NodeId node, VolumeMark mark) {
    report(node, Map.of("data", mark));
  }

  void report(NodeId node, Map<String, VolumeMark> marks) {
    accept(InventoryControl.record(node, VolumeInventory.newBuilder().putAllMarks(marks).build()));
  }

  Optional<State> stateOn(NodeId node) {
    return Volumes.find(cluster.snapshot(), "data", node).map(NodeVolume::state);
  }

  String health() {
    return Diagnoses.of(cluster).report().toString();
  }

  /** Makes the marks above date from before a restore. */
  void restore() {
    Cluster old = cluster.snapshot().cluster().orElseThrow();
    cluster.apply(
        new Change.PutCluster(old.withObject(old.object().toBuilder().setGeneration(2).build())));
  }
}
