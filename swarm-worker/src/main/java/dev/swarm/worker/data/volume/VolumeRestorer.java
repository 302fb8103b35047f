package dev.swarm.worker.data.volume;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.model.spec.VolumeBackupLabel;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeProperties;
import dev.swarm.v1.VolumeRestore;
import dev.swarm.worker.data.volume.MarkFiles.MarkFile;
import dev.swarm.worker.engine.VolumeStore.Volume;
import dev.swarm.worker.os.files.TreeCopy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Downloads the snapshots of volumes and host paths to staging, and installs them. Used once;
 * blocks.
 */
final class VolumeRestorer implements AutoCloseable {
  private static final Map<String, String> KEPT_LABELS =
      Map.of(VolumeBackupLabel.KEY, VolumeBackupLabel.OFF);

  private final NodeVolumes volumes;
  private final Restic restic;
  private final Map<VolumeRestore, NodeVolumes.Staging> staged = new LinkedHashMap<>();
  private final Map<VolumeRestore, HostPathStaging> stagedPaths = new LinkedHashMap<>();
  private final Set<VolumeRestore> keptPaths = new HashSet<>();
  private final List<Runnable> pathLocks = new ArrayList<>();

  VolumeRestorer(NodeVolumes volumes, Restic restic) {
    this.volumes = volumes;
    this.restic = restic;
  }

  /**
   * Tests that the snapshots can be restored, and changes no volume. A snapshot of the mode {@code
   * pause} is downloaded to a staging volume if it fits. Any other is only read back.
   */
  void test(List<VolumeRestore> restores) throws IOException {
    for (VolumeRestore restore : restores) {
      restic.reach();
      if (restore.getBackup().getMode() != VolumeBackup.Mode.PAUSE || !downloadIfItFits(restore)) {
        restic.progress().accept("reading back " + restore.getName());
        restic.readBack(restore.getBackup().getSnapshot());
      }
    }
  }

  private boolean downloadIfItFits(VolumeRestore restore) throws IOException {
    try (NodeVolumes.Staging staging = volumes.reserve(restore.getName(), 0)) {
      ResticSnapshot snapshot = restore.getBackup().getSnapshot();
      StagingSpace space = new StagingSpace(staging.scratch());
      if (!space.fits(restore.getName(), snapshot.getDiskBytes())
          || !space.claimInodes(snapshot.getFiles() + snapshot.getDirectories())) {
        return false;
      }
      downloadTo(staging.scratch(), restore);
      return true;
    }
  }

  /** Downloads the snapshots to staging, except those that an earlier attempt has installed. */
  void download(List<VolumeRestore> restores) throws IOException {
    if (restores.stream().anyMatch(VolumeRestore::hasBackup)) {
      restic.reach();
    }
    for (VolumeRestore restore : restores) {
      String name = restore.getName();
      Optional<Volume> existing = volumes.find(name);
      boolean installed =
          restore.hasBackup()
              && existing.isPresent()
              && new MarkFile(existing.get())
                  .mark()
                  .filter(mark -> restore.hasMark() && mark.equals(finalMark(restore)))
                  .isPresent();
      if (restore.hasBackup() && !installed) {
        switch (TaskData.named(name)) {
          case TaskData.HostPath _ -> downloadPath(restore);
          case TaskData.Volume _ -> downloadVolume(restore);
        }
      }
    }
  }

  private void downloadVolume(VolumeRestore restore) throws IOException {
    NodeVolumes.Staging staging =
        volumes.reserve(restore.getName(), restore.getBackup().getSnapshot().getDiskBytes());
    staged.put(restore, staging);
    downloadTo(staging.scratch(), restore);
  }

  private void downloadPath(VolumeRestore restore) throws IOException {
    Path target = volumes.hostPathToRestore(restore.getName());
    // Locks the path, because every restore of it uses the same staging directory.
    pathLocks.add(volumes.lock(target.toString()));
    HostPathStaging staging =
        new HostPathStaging(
            target,
            HostFiles.isMountPoint(target),
            restore.getBackup().getSnapshot().getDiskBytes());
    stagedPaths.put(restore, staging);
    downloadTo(staging.root(), restore);
  }

  private void downloadTo(Path directory, VolumeRestore restore) throws IOException {
    ResticSnapshot snapshot = restore.getBackup().getSnapshot();
    new Restic(
            restic.tools(),
            restic.repository(),
            done ->
                restic.progress().accept("downloading %s: %s".formatted(restore.getName(), done)))
        .restore(snapshot, directory);
    // The snapshot may come from a compromised node, and a symbolic link in these places could lead
    // to this node's own files.
    if (!Files.isDirectory(directory.resolve("data"), LinkOption.NOFOLLOW_LINKS)
        || !Files.isRegularFile(
            directory.resolve(VolumeSaver.PROPERTIES), LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException("snapshot %s is not that of a volume".formatted(snapshot.getId()));
    }
    TreeCopy.flush(directory);
  }

  /**
   * Installs the downloads, and returns the names of the volumes and host paths whose earlier data
   * was moved aside.
   */
  List<String> install(List<VolumeRestore> restores) throws IOException {
    List<Runnable> releases = new ArrayList<>();
    try {
      // Locks the volumes, because an install continues after its job is cancelled, and must not
      // overlap with the install of a later restore.
      for (VolumeRestore restore : staged.keySet()) {
        releases.add(volumes.lock(restore.getName()));
        volumes.requireUnused(restore.getName(), _ -> true);
      }
      for (VolumeRestore restore : stagedPaths.keySet()) {
        List<String> users = restic.tools().usersOf(restore.getName());
        if (!users.isEmpty()) {
          throw new IOException(
              "container %s is running with host path %s; stop it first"
                  .formatted(users.getFirst(), restore.getName()));
        }
      }
      for (Map.Entry<VolumeRestore, NodeVolumes.Staging> entry : staged.entrySet()) {
        long attempt = entry.getKey().getMark().getUnfinished();
        if (attempt != 0) {
          volumes.markUnfinished(
              entry.getKey().getName(),
              properties(entry.getValue().scratch()).getLabelsMap(),
              attempt);
        }
      }
      swap();
      for (VolumeRestore restore : restores) {
        finish(restore);
      }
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
    for (Map.Entry<VolumeRestore, HostPathStaging> entry : stagedPaths.entrySet()) {
      HostPathStaging staging = entry.getValue();
      if (staging.install(properties(staging.root()).getSingleFile(), entry.getKey().getKeepAs())) {
        keptPaths.add(entry.getKey());
      }
    }
    for (Map.Entry<VolumeRestore, NodeVolumes.Staging> entry : staged.entrySet()) {
      NodeVolumes.Staging staging = entry.getValue();
      VolumeProperties properties = properties(staging.scratch());
      staging.keepExisting(entry.getKey().getKeepAs(), KEPT_LABELS);
      staging.install(
          properties.getLabelsMap(),
          Optional.of(finalMark(entry.getKey())),
          properties.getSentFiles());
    }
  }

  private static VolumeProperties properties(Path download) throws IOException {
    try (InputStream in = Files.newInputStream(download.resolve(VolumeSaver.PROPERTIES))) {
      return VolumeProperties.parseFrom(in.readNBytes(2 * VolumeProtocol.SYNC_BYTES_MAX));
    }
  }

  private static VolumeMark finalMark(VolumeRestore restore) {
    return restore.getMark().toBuilder().clearUnfinished().build();
  }

  /**
   * Clears a volume's mark of an unfinished restore, so that its tasks can start. If the restore
   * has no backup for the volume, its files are first moved aside.
   */
  private void finish(VolumeRestore restore) throws IOException {
    MarkFile copy = volumes.find(restore.getName()).map(MarkFile::new).orElse(null);
    if (copy == null || !copy.isPlain() || restore.getKeepAs().isEmpty()) {
      return;
    }
    if (!restore.hasBackup()) {
      try (NodeVolumes.Staging empty = volumes.reserve(restore.getName(), 0)) {
        empty.keepExisting(restore.getKeepAs(), KEPT_LABELS);
      }
      copy.delete();
    }
    copy.storeUnfinished(0);
  }

  private Stream<VolumeRestore> replaced(List<VolumeRestore> restores) {
    return restores.stream()
        .filter(restore ->
            switch (TaskData.named(restore.getName())) {
              case TaskData.HostPath _ -> keptPaths.contains(restore);
              case TaskData.Volume _ ->
                  !restore.getKeepAs().isEmpty() && volumes.find(restore.getKeepAs()).isPresent();
            });
  }

  @Override
  public void close() {
    staged.values().forEach(NodeVolumes.Staging::close);
    stagedPaths.values().forEach(HostPathStaging::close);
    pathLocks.forEach(Runnable::run);
  }
}
