package dev.swarm.worker.data.volume;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.v1.VolumeBackup.Mode;
import dev.swarm.v1.VolumeProperties;
import dev.swarm.worker.engine.VolumeStore.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A volume or host path that is being saved.
 *
 * @param staging the staging volume, whose directory becomes the root of the snapshot
 * @param restic reports its progress with the volume's name
 * @param runTag the tag of this backup run. The leader removes a snapshot with this tag that no
 *     backup lists.
 */
record BackupSource(
    Volume volume,
    Path data,
    Mode mode,
    boolean singleFile,
    NodeVolumes.Staging staging,
    Restic restic,
    String runTag) {
  String name() {
    return volume.name();
  }

  /** Returns a directory outside the snapshot, which is removed with the staging volume. */
  Path scratchDirectory() {
    return NodeVolumes.parent(staging.scratch());
  }

  List<String> backupTags() {
    return List.of("--tag", runTag, "--tag", "volume=" + name());
  }

  /**
   * Returns the tags of a snapshot that serves only as a parent. It lacks the volume's tag, so that
   * a user of plain restic, who selects by that tag, does not restore it.
   */
  List<String> temporaryTags() {
    return List.of("--tag", runTag, "--tag", "temporary");
  }

  void writeProperties() throws IOException {
    Files.write(
        staging.scratch().resolve(VolumeSaver.PROPERTIES),
        VolumeProperties.newBuilder()
            .putAllLabels(volume.labels())
            .setSentFiles(
                switch (TaskData.named(name())) {
                  case TaskData.HostPath _ -> ByteString.EMPTY;
                  case TaskData.Volume _ -> new SentRecord(data).read();
                })
            .setSingleFile(singleFile)
            .build()
            .toByteArray());
  }
}
