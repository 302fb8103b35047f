package dev.swarm.core.operation.backup;

import dev.swarm.core.Sha256;
import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeRestore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/** Creates the instructions with which a node installs a volume or a host path. */
record RestoreFactory(Snapshot state, Decision.Context context) {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final int KEPT_NAME_CHARS_MAX = 220;

  /**
   * Returns the instruction to install a volume. The restored copy's mark starts a new branch, so
   * any older copy that is found later is reported as a conflict.
   */
  VolumeRestore volume(String name, NodeId node, VolumeBackup backup, Optional<NodeVolume> source) {
    VolumeRestore.Builder restore =
        VolumeRestore.newBuilder().setName(name).setNodeId(node.value());
    if (source.isPresent()) {
      NodeId home = source.get().node();
      restore.setSourceNodeId(home.value()).setSourceLost(VolumeRestores.isLost(state, home));
    }
    if (!backup.hasSnapshot()) {
      return restore.build();
    }
    VolumeMark old = source.map(NodeVolume::mark).orElse(VolumeMarks.NONE);
    long known = old.getDataId() != 0 ? old.getDataId() : backup.getDataId();
    long generation =
        Math.max(
            Generations.absolute(state, context.index()),
            Math.max(old.getGeneration(), old.getSent()) + 1);
    long dataId = known != 0 ? known : newDataId();
    return restore
        .setBackup(backup)
        .setMark(
            VolumeMark.newBuilder()
                .setDataId(dataId)
                .setGeneration(generation)
                .setBranch(generation))
        .setKeepAs(keptName(name, context.now()))
        .build();
  }

  /** Returns a positive number. */
  private long newDataId() {
    byte[] hash = Sha256.of(context.ids().next().getBytes(StandardCharsets.UTF_8));
    return (ByteBuffer.wrap(hash).getLong() >>> 1) | 1;
  }

  VolumeRestore path(String path, NodeId home, NodeId node, Optional<VolumeBackup> backup) {
    VolumeRestore.Builder restore =
        VolumeRestore.newBuilder()
            .setName(path)
            .setNodeId(node.value())
            .setSourceNodeId(home.value());
    if (backup.isPresent()) {
      String fileName = path.substring(path.lastIndexOf('/') + 1);
      restore.setBackup(backup.get()).setKeepAs(keptName(fileName, context.now()));
    }
    return restore.build();
  }

  static String keptName(String name, Instant at) {
    return name.substring(0, Math.min(name.length(), KEPT_NAME_CHARS_MAX))
        + "-replaced-"
        + STAMP.format(at);
  }
}
