package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.VolumeStore.Use;
import docker.swarmkit.v1.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeHandOverTest {
  @TempDir Path root;
  private final List<Use> uses = new ArrayList<>();

  private record TwoVolumes(Path root, List<Use> uses) implements VolumeStore {
    @Override
    public List<Volume> list() {
      return List.of(create("old", Map.of()), create("new", Map.of()));
    }

    @Override
    public Volume create(String name, Map<String, String> labels) {
      return new Volume(name, "local", labels, Optional.of(root.resolve(name)));
    }

    @Override
    public void remove(String name) {
      throw new AssertionError("no volume is removed");
    }
  }

  @BeforeEach
  void createVolumes() throws IOException {
    Files.writeString(Files.createDirectory(root.resolve("old")).resolve("rows"), "1");
    Files.createDirectory(root.resolve("new"));
  }

  private void handOver() throws IOException {
    VolumeStore store = new TwoVolumes(root, uses);
    new NodeVolumes(
            store, new NodeMarks(new MarkFiles(store), new Random(1)), TestGuards.withoutRecords())
        .handOver("old", "new");
  }

  @Test
  void filesAreNotCopiedAndARepetitionChangesNothing() throws IOException {
    Object inode = Files.getAttribute(root.resolve("old/rows"), "unix:ino");
    handOver();
    handOver();

    assertEquals(inode, Files.getAttribute(root.resolve("new/rows"), "unix:ino"));
    assertEquals(0, root.resolve("old").toFile().list().length);
  }

  @Test
  void volumeInUseAndReceiverWithFilesAreRefused() throws IOException {
    uses.add(new Use("old", "db", false, true));
    assertThrows(IOException.class, this::handOver);
    uses.clear();
    Files.writeString(root.resolve("new/rows"), "2");
    assertThrows(IOException.class, this::handOver);

    assertEquals("1", Files.readString(root.resolve("old/rows")));
    assertEquals("2", Files.readString(root.resolve("new/rows")));
  }
}
