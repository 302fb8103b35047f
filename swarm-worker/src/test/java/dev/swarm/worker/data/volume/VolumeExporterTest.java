package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.operation.backup.ExportPlanner;
import dev.swarm.host.SystemClock;
import dev.swarm.host.VolumeStream;
import dev.swarm.v1.ExportPause;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeInvitation;
import dev.swarm.worker.engine.VolumeStore.Volume;
import dev.swarm.worker.os.files.TarArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;

@EnabledForJreRange(min = JRE.JAVA_25)
class VolumeExporterTest {
  private final Path root;
  private final LocalBackupEngine engine;
  private final Path data;
  private final List<VolumeFrame> frames = new ArrayList<>();
  private final VolumeStream leader = new VolumeStream(this::received);
  private LocalBackupEngine.Action duringDownload = () -> {};

  VolumeExporterTest(@TempDir Path root) throws IOException {
    this.root = root;
    engine = new LocalBackupEngine(root);
    data = engine.create("data", Map.of()).directory().orElseThrow();
    Files.writeString(data.resolve("table"), "first");
  }

  private void received(VolumeFrame frame) {
    frames.add(frame);
    if (frame.hasStarted()) {
      engine.steps.add("download");
      try {
        duringDownload.run();
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }
  }

  private void export(boolean expectsWriters) throws IOException {
    NodeVolumes volumes =
        new NodeVolumes(
            engine,
            new NodeMarks(new MarkFiles(engine), new Random(1)),
            TestGuards.withoutRecords());
    new VolumeExporter(volumes, Optional.of(engine), new SystemClock(), Thread::startVirtualThread)
        .export(
            VolumeInvitation.newBuilder()
                .setName("data")
                .setPause(ExportPause.newBuilder().setExpectsWriters(expectsWriters))
                .build(),
            leader);
  }

  private String exported(String file) throws IOException {
    assertTrue(frames.getLast().hasEnd());
    Path extracted = Files.createTempDirectory(root, "extracted");
    ByteString archive = ByteString.copyFrom(frames.stream().map(VolumeFrame::getData).toList());
    TarArchive.extract(archive.newInput(), extracted);
    return Files.readString(extracted.resolve(file));
  }

  private void assertFails(boolean expectsWriters, String expected) {
    String message =
        String.valueOf(assertThrows(IOException.class, () -> export(expectsWriters)).getMessage());
    assertTrue(message.contains(expected), message);
    assertFalse(frames.stream().anyMatch(VolumeFrame::hasEnd));
    assertEquals(List.of("data"), engine.list().stream().map(Volume::name).toList());
  }

  @Test
  void archiveHasTheInstantOfAPauseThatEndsBeforeTheDownload() throws IOException {
    engine.after("pause", () -> Files.writeString(data.resolve("table"), "at the pause"));
    engine.after("resume", () -> Files.writeString(data.resolve("table"), "later"));

    export(true);

    assertEquals(List.of("pause", "resume", "download"), engine.steps);
    assertEquals("at the pause", exported("table"));
    assertEquals(1, engine.list().size());
  }

  @Test
  void failedPauseNamesTheAlternatives() {
    engine.after(
        "pause",
        () -> {
          throw new IOException("cannot pull the image");
        });

    assertFails(true, ExportPlanner.REMEDY);
  }

  @Test
  void cancelledExportPausesNoWriter() {
    leader.closed("the client has gone");

    assertFails(true, "cancelled");
    assertEquals(List.of(), engine.steps);
  }

  @Test
  void pruneOfTheStagedCopyFailsTheExport() {
    duringDownload =
        () -> {
          Volume staging =
              engine.list().stream().filter(NodeVolumes::isStaging).toList().getFirst();
          engine.remove(staging.name());
          // The walk sees a directory that the prune has only emptied so far.
          Files.createDirectories(staging.directory().orElseThrow().resolve("data"));
        };

    assertFails(true, "the staged copy was deleted");
  }

  @Test
  void idleVolumeIsReadInPlace() throws IOException {
    duringDownload = () -> assertEquals(1, engine.list().size());

    export(false);

    assertEquals(List.of("download"), engine.steps);
    assertEquals("first", exported("table"));
  }

  @Test
  void writeToAnIdleVolumeFailsTheExport() {
    duringDownload = () -> Files.writeString(data.resolve("journal"), "new");

    assertFails(false, "written during the export");
  }
}
