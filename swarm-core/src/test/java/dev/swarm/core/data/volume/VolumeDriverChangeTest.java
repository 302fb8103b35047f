package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Changes the driver options of a volume that a node may already have. */
class VolumeDriverChangeTest extends DataSafetyScenario {
  private static final String REFUSAL = "node a already has that volume";
  private static final ServiceSpec APP = volume(replicated("app", 1), "media");

  private static ServiceSpec onServer(ServiceSpec spec, String address) {
    return lastMount(
        spec,
        mount ->
            mount
                .getVolumeOptionsBuilder()
                .getDriverConfigBuilder()
                .putOptions("type", "nfs")
                .putOptions("o", "addr=" + address));
  }

  private void reportVolumesWithOptions(String... names) {
    VolumeInventory.Builder inventory = VolumeInventory.newBuilder();
    inventory.getUnmarkedBuilder().addAllNames(List.of(names));
    accept(InventoryControl.record(a, inventory.build()));
  }

  private void assertAccepted(ServiceSpec spec) {
    request(spec);
    assertEquals(
        spec.getTask().getContainer().getMountsList(),
        service("app").spec().getTask().getContainer().getMountsList());
  }

  @Test
  void newOptionsAreRefusedUntilNoNodeHasTheVolume() {
    ServiceSpec old = onServer(APP, "old");
    startOnA(old);
    assertRefused(onServer(APP, "new"), REFUSAL);

    reportVolumesWithOptions("media");
    cluster.submit(replicas(old, 0));
    assertRefused(onServer(APP, "new"), REFUSAL);

    reportVolumesWithOptions();
    assertAccepted(onServer(APP, "new"));
  }

  @Test
  void otherChangesAndANewVolumeNameAreAccepted() {
    ServiceSpec old = onServer(APP, "old");
    startOnA(old);

    assertAccepted(image(old, "app:2"));
    assertAccepted(
        lastMount(
            old,
            mount -> mount.getVolumeOptionsBuilder().getDriverConfigBuilder().setName("local")));
    assertAccepted(onServer(volume(replicated("app", 1), "media2"), "new"));
  }

  @Test
  void eachReplicasVolumeCounts() {
    ServiceSpec each = volume(replicated("app", 1), "media-{{.Task.Slot}}");
    startOnA(onServer(each, "old"));

    assertRefused(onServer(each, "new"), REFUSAL);
  }

  @Test
  void stackCannotDropTheOptionsButAPlainMountTakesTheVolumeAsItIs() {
    ServiceSpec inStack =
        lastMount(APP, mount -> mount.getVolumeOptionsBuilder().putLabels(StackLabel.KEY, "shop"));
    startOnA(onServer(inStack, "old"));

    assertRefused(inStack, REFUSAL);
    assertAccepted(APP);
  }

  @Test
  void volumeWithLocalDataGetsNoOptionsEvenInANewService() {
    startOnA(APP);
    VolumeMark written = VolumeMark.newBuilder().setDataId(7).build();
    accept(
        InventoryControl.record(
            a, VolumeInventory.newBuilder().putMarks("media", written).build()));
    assertRefused(onServer(APP, "new"), REFUSAL);

    remove("app");
    assertRefused(onServer(APP, "new"), REFUSAL);
  }

  @Test
  void mountCanAdoptTheOptionsOfAVolumeThatWasCreatedByHand() {
    reportVolumesWithOptions("media");
    startOnA(APP);

    assertAccepted(onServer(APP, "old"));
  }
}
