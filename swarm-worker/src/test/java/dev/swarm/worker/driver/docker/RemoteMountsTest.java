package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.host.SystemClock;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteMountsTest {
  @ParameterizedTest
  @CsvSource({"/mnt/nfs/media, volume media", "/srv/media, ''"})
  void volumeThatIsBoundToAFileServersDirectoryIsRemote(String directory, String expected) {
    EngineDescription engine =
        EngineDescription.newBuilder().putSharedMounts("/mnt/nfs", true).build();
    Task.Builder task = Task.newBuilder();
    task.getSpecBuilder()
        .getContainerBuilder()
        .addMountsBuilder()
        .setType(Mount.Type.VOLUME)
        .setSource("media")
        .getVolumeOptionsBuilder()
        .getDriverConfigBuilder()
        .putOptions("o", "bind")
        .putOptions("device", directory);

    RemoteMounts mounts = new RemoteMounts(() -> engine, new EngineAvailability(new SystemClock()));

    assertEquals(expected, mounts.of(task.build()).orElse(""));
  }
}
