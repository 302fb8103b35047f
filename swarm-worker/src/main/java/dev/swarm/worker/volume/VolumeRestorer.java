package dev.swarm.worker.volume;

import dev.swarm.core.port.Reason;
import dev.swarm.core.spec.VolumeBackupLabel;
import dev.swarm.core.wire.VolumeProtocol;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeProperties;
import dev.swarm.v1.VolumeRestore;
import dev.swarm.worker.engine.VolumeStore.Volume;
import dev.swarm.worker.volume.MarkFiles.MarkFile;
import dev.swarm.worker.volume.files.TreeCopy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Downloads volumes' snapshots to staging, and installs them. Used once; blocks. */
final class VolumeRestorer implements AutoCloseable {
  private final NodeVolumes volumes;
  private final Restic restic;
  private final Map<VolumeRestore, NodeVolumes.Staging> staged = new LinkedHashMap<>();

  VolumeRestorer(NodeVolumes volumes, Restic restic) {
    this.volumes = volumes;
    this.restic = restic;
  }

  /** Does a trial restore. Only a paused volume's node must have room for a second copy. */
  void test(List<VolumeRestore> restores) throws IOException {
    for (VolumeRestore restore : restores) {
      if (restore.getBackup().getMode() != VolumeBackup.Mode.PAUSE) {
        restic.reach();
        restic.progress().accept("reading back " + restore.getName());
        restic.readBack(restore.getBackup().getSnapshot());
      } else {
        download(List.of(restore));
      }
    }
  }

  /** Skips the volumes that an earlier attempt has installed. */
  void download(List<VolumeRestore> restores) throws IOException {
    restic.reach();
    for (VolumeRestore restore : restores) {
      String name = restore.getName();
      Optional<Volume> existing = volumes.find(name);
      boolean installed =
          existing.isPresent()
              && new MarkFile(existing.get())
                  .mark()
                  .filter(mark -> restore.hasMark() && mark.equals(restore.getMark()))
                  .isPresent();
      if (restore.hasBackup() && !installed) {
        ResticSnapshot snapshot = restore.getBackup().getSnapshot();
        NodeVolumes.Staging staging = volumes.reserve(name, snapshot.getDiskBytes());
        staged.put(restore, staging);
        new Restic(
                restic.tools(),
                restic.repository(),
                done -> restic.progress().accept("downloading %s: %s".formatted(name, done)))
            .restore(snapshot, staging.scratch());
        // Another node has made the snapshot, and a link could lead to this node's own files.
        if (!Files.isDirectory(staging.data(), LinkOption.NOFOLLOW_LINKS)
            || !Files.isRegularFile(
                staging.scratch().resolve(VolumeSaver.PROPERTIES), LinkOption.NOFOLLOW_LINKS)) {
          throw new IOException("snapshot %s is not that of a volume".formatted(snapshot.getId()));
        }
        TreeCopy.flush(staging.scratch());
      }
    }
  }

  /** Returns the volumes whose earlier data is now in another volume. */
  List<String> install(List<VolumeRestore> restores) throws IOException {
    List<Runnable> releases = new ArrayList<>();
    try {
      // An install outlives its cancellation, and must not interleave with that of a later restore.
      for (VolumeRestore restore : staged.keySet()) {
        releases.add(volumes.lock(restore.getName()));
        volumes.requireUnused(restore.getName(), unused -> true);
      }
      swap();
    } catch (IOException | RuntimeException e) {
      List<String> kept = replaced(restores).map(VolumeRestore::getKeepAs).toList();
      if (kept.isEmpty()) {
        throw e;
      }
      throw new IOException(
          "%s; the restore is incomplete, so repeat it; replaced data is in %s"
              .formatted(Reason.of(e), String.join(", ", kept)),
          e);
    } finally {
      releases.forEach(Runnable::run);
    }
    return replaced(restores).map(VolumeRestore::getName).toList();
  }

  private void swap() throws IOException {
    for (Map.Entry<VolumeRestore, NodeVolumes.Staging> entry : staged.entrySet()) {
      NodeVolumes.Staging staging = entry.getValue();
      VolumeProperties properties;
      try (InputStream in =
          Files.newInputStream(staging.scratch().resolve(VolumeSaver.PROPERTIES))) {
        properties = VolumeProperties.parseFrom(in.readNBytes(2 * VolumeProtocol.SYNC_BYTES_MAX));
      }
      staging.keepExisting(
          entry.getKey().getKeepAs(), Map.of(VolumeBackupLabel.KEY, VolumeBackupLabel.OFF));
      staging.install(
          properties.getLabelsMap(),
          Optional.of(entry.getKey().getMark()),
          properties.getSentFiles());
    }
  }

  private Stream<VolumeRestore> replaced(List<VolumeRestore> restores) {
    return restores.stream()
        .filter(restore -> restore.hasBackup() && volumes.find(restore.getKeepAs()).isPresent());
  }

  @Override
  public void close() {
    staged.values().forEach(NodeVolumes.Staging::close);
  }
}
