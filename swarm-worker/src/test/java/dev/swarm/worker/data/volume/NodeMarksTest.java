package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.v1.VolumeClaim;
import dev.swarm.v1.VolumeMark;
import dev.swarm.worker.engine.EngineException;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;

class NodeMarksTest {
  private static final VolumeClaim WRITE =
      VolumeClaim.newBuilder().setName("data").setGeneration(10).build();

  private record Directories(Path root) implements VolumeStore {
    Path data(String name) {
      return root.resolve(name).resolve("_data");
    }

    @Override
    public List<Volume> list() {
      return Stream.of(root.toFile().list())
          .filter(name -> !name.startsWith("."))
          .map(name ->
              new Volume(
                  name, "local", Map.of("dev.swarm.volume.staging", ""), Optional.of(data(name))))
          .toList();
    }

    @Override
    public List<Use> uses() {
      return List.of();
    }

    @Override
    public Volume create(String name, Map<String, String> labels) {
      data(name).toFile().mkdirs();
      return find(name).orElseThrow();
    }

    @Override
    public void remove(String name) {
      assertTrue(root.resolve(name).toFile().renameTo(root.resolve("." + name).toFile()));
    }
  }

  private final Directories store;
  private final NodeMarks marks;
  private final NodeVolumes volumes;

  NodeMarksTest(@TempDir Path directory) {
    store = new Directories(directory);
    marks = new NodeMarks(new MarkFiles(store), new Random(1));
    volumes = new NodeVolumes(store, marks, TestGuards.withoutRecords());
  }

  private void fill() throws IOException {
    store.create("data", Map.of());
    Files.writeString(store.data("data").resolve("rows"), "1");
  }

  private VolumeMark reported() {
    return marks.inventory().getMarksOrDefault("data", VolumeMarks.NONE);
  }

  private String refusal(VolumeClaim.Builder claim) {
    return assertThrows(EngineException.class, () -> marks.beforeCreation(List.of(claim.build())))
        .toString();
  }

  @Test
  void existingFilesKeepTheirIdAndTheMarkIsOutsideThem() throws IOException {
    fill();
    VolumeMark found = reported();

    marks.beforeStart(List.of(WRITE));

    assertNotEquals(0, found.getDataId());
    assertEquals(found.toBuilder().setGeneration(10).build(), reported());
    assertEquals(List.of("rows"), List.of(store.data("data").toFile().list()));
  }

  @Test
  void olderSupersededAndDeletedCopiesAreRefused() throws IOException {
    fill();
    marks.beforeStart(List.of(WRITE));
    VolumeMark known = reported();

    assertTrue(
        refusal(WRITE.toBuilder().setExpected(known.toBuilder().setGeneration(11)))
            .contains("not the latest"));
    volumes.send(volumes.get("data"), 20);
    assertTrue(
        refusal(WRITE.toBuilder().setExpected(known).setRestoredAt(21)).contains("not the latest"));
    store.remove("data");
    assertTrue(refusal(WRITE.toBuilder().setExpected(known)).contains("gone"));
  }

  @Test
  void filesFromAnImageAreNoDataAndGiveWayToAMove() throws IOException {
    List<String> empty = marks.beforeCreation(List.of(WRITE));
    fill();
    assertEquals(VolumeMarks.NONE, reported());
    marks.afterCreation(empty);
    assertEquals(VolumeMarks.NONE, reported());

    try (NodeVolumes.Staging staging = volumes.stage("data", 0, VolumeMarks.NONE)) {
      Files.writeString(staging.data().resolve("moved"), "2");
      staging.install(Map.of(), Optional.empty(), ByteString.EMPTY);
    }

    assertEquals(List.of("moved"), List.of(store.data("data").toFile().list()));
  }

  @Test
  void filesThatTheOperatorAddsToThoseOfAnImageAreData() throws IOException {
    List<String> empty = marks.beforeCreation(List.of(WRITE));
    fill();
    marks.afterCreation(empty);

    Files.writeString(store.data("data").resolve("mine"), "2");

    assertThrows(IOException.class, () -> volumes.stage("data", 0, VolumeMarks.NONE));
    assertNotEquals(0, reported().getDataId());
  }

  @Test
  @EnabledForJreRange(min = JRE.JAVA_25)
  void moveBackStartsFromTheOldCopyUnlessItWasWrittenSince() throws IOException {
    fill();
    volumes.send(volumes.get("data"), 20);
    VolumeMark sent = reported();
    marks.beforeStart(List.of(WRITE));
    assertThrows(IOException.class, () -> volumes.stage("data", 0, sent));

    volumes.send(volumes.get("data"), 30);
    try (NodeVolumes.Staging staging = volumes.stage("data", 0, reported())) {
      assertEquals("1", Files.readString(staging.data().resolve("rows")));
      assertEquals(VolumeMarks.NONE, reported());
    }
  }
}
