package dev.swarm.core.control.csi;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.VolumeSpec;
import org.junit.jupiter.api.Test;

class PluginWaitTest {
  @Test
  void onlyAValidVolumeWaitsForItsMissingPlugin() {
    VolumeSpec.Builder spec = VolumeSpec.newBuilder();
    spec.getDriverBuilder().setName("disks");
    spec.getAccessModeBuilder().getMountBuilder();
    assertFalse(ClusterVolumeControl.awaitsPlugin(Snapshot.EMPTY, spec.build()));

    spec.getAnnotationsBuilder().setName("data");
    assertTrue(ClusterVolumeControl.awaitsPlugin(Snapshot.EMPTY, spec.build()));
  }
}
