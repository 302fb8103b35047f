package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.VolumeStore.Use;
import docker.swarmkit.v1.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("root")
class NodeVolumesTest {
  private static final int REMAPPED_ROOT = 100_000;

  /** Has one volume, whatever its name. */
  private record OneVolume(Path directory) implements VolumeStore {
    @Override
    public List<Volume> list() {
      return List.of();
    }

    @Override
    public List<Use> uses() {
      return List.of();
    }

    @Override
    public Volume create(String name, Map<String, String> labels) {
      return new Volume(name, "local", labels, Optional.of(directory));
    }

    @Override
    public void remove(String name) {}
  }

  @Test
  void incomingDataBelongsToTheOwnerOfANewVolume(@TempDir Path directory) throws IOException {
    assumeTrue(Files.getAttribute(directory, "unix:uid").equals(0), "needs root");
    Files.setAttribute(directory, "unix:uid", REMAPPED_ROOT);

    VolumeStore store = new OneVolume(directory);
    try (NodeVolumes.Staging staging =
        new NodeVolumes(
                store,
                new NodeMarks(new MarkFiles(store), new Random(1)),
                TestGuards.withoutRecords())
            .stage("data", 0, VolumeMarks.NONE)) {
      assertEquals(REMAPPED_ROOT, Files.getAttribute(staging.data(), "unix:uid"));
    }
  }
}
