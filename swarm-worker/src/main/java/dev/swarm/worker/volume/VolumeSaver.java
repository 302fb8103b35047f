package dev.swarm.worker.volume;

import com.google.protobuf.ByteString;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.Reason;
import dev.swarm.core.spec.BackupPathsLabel;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.spec.HostData;
import dev.swarm.core.spec.VolumeBackupLabel;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeBackup.Mode;
import dev.swarm.v1.VolumeProperties;
import dev.swarm.worker.engine.BackupTools;
import dev.swarm.worker.engine.VolumeStore.Volume;
import dev.swarm.worker.volume.MarkFiles.MarkFile;
import dev.swarm.worker.volume.files.TreeCopy;
import dev.swarm.worker.volume.files.TreeSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Backs up a group of volumes as of one instant. It copies them to staging while their tasks run,
 * pauses the writers for the last pass, and only then uses the network. A volume whose tasks the
 * leader has stopped needs no copy. Used once; blocks.
 */
final class VolumeSaver implements AutoCloseable {
  /** The file beside a volume's data in its snapshot. */
  static final String PROPERTIES = "properties";

  private static final int LIVE_PASSES_MAX = 4;
  private static final Duration SHORT_PASS = Duration.ofMillis(500);

  /** Staging must not fill the disk on which the tasks write. */
  private static final long SPARE_BYTES = 128 << 20;

  private final NodeVolumes volumes;
  private final Restic restic;
  private final BackupJob job;
  private final Clock clock;
  private final Executor threads;
  private final Deque<Runnable> releases = new ArrayDeque<>();
  private final List<TreeCopy> copies = new ArrayList<>();
  private Duration paused = Duration.ZERO;
  private boolean pausedHealthCheck;

  private record Staged(
      Volume volume, Path data, Mode mode, boolean singleFile, NodeVolumes.Staging staging) {}

  VolumeSaver(NodeVolumes volumes, Restic restic, BackupJob job, Clock clock, Executor threads) {
    this.volumes = volumes;
    this.restic = restic;
    this.job = job;
    this.clock = clock;
    this.threads = threads;
  }

  List<VolumeBackup> save() throws IOException {
    List<VolumeBackup> results = new ArrayList<>();
    List<Staged> staged = new ArrayList<>();
    long bytes = 0;
    for (VolumeBackup wanted : job.getVolumesList()) {
      Volume volume =
          (HostData.isPath(wanted.getName()) ? findPath(wanted) : find(wanted)).orElse(null);
      Mode mode =
          volume == null
              ? Mode.OFF
              : wanted.getMode() == Mode.BY_LABEL
                  ? VolumeBackupLabel.of(volume.labels()).orElse(Mode.PAUSE)
                  : wanted.getMode();
      if (volume == null || mode == Mode.OFF) {
        results.add(wanted.toBuilder().setMode(Mode.OFF).build());
        continue;
      }
      Path data = NodeVolumes.directory(volume);
      boolean singleFile = Files.isRegularFile(data);
      if (singleFile) {
        mode = Mode.PAUSE; // restic reads only a directory in place
        bytes += Files.size(data);
      } else if (mode == Mode.PAUSE) {
        bytes += TreeSize.of(data).bytes();
      }
      staged.add(
          new Staged(
              volume,
              data,
              mode,
              singleFile,
              reserve(volume.name(), mode == Mode.PAUSE ? bytes + bytes / 10 + SPARE_BYTES : 0)));
    }
    if (staged.isEmpty()) {
      return results;
    }
    restic.reach();
    Instant instant = copy(staged.stream().filter(one -> one.mode() == Mode.PAUSE).toList());
    for (Staged one : staged) {
      String name = one.volume().name();
      Restic uploader =
          new Restic(
              restic.tools(),
              restic.repository(),
              done -> restic.progress().accept("uploading %s: %s".formatted(name, done)));
      List<String> tags = List.of("--tag", job.getTag(), "--tag", "volume=" + name);
      boolean live = one.mode() == Mode.LIVE;
      if (live) {
        writeProperties(one);
      }
      ResticSnapshot snapshot =
          live
              ? uploader.saveLive(one.staging().scratch(), one.data(), tags)
              : one.mode() == Mode.STOP
                  ? saveStopped(one, uploader, tags)
                  : uploader.save(one.staging().scratch(), tags);
      results.add(
          VolumeBackup.newBuilder()
              .setName(name)
              .setMode(one.mode())
              .setSnapshot(snapshot)
              .setTakenAt(Durations.toWire(live ? clock.now() : instant))
              .setPaused(Durations.toWire(one.mode() == Mode.PAUSE ? paused : Duration.ZERO))
              .build());
    }
    return results;
  }

  boolean pausedHealthCheck() {
    return pausedHealthCheck;
  }

  /** The pause covers the writers that are not tasks, which the leader cannot stop. */
  private ResticSnapshot saveStopped(Staged one, Restic uploader, List<String> tags)
      throws IOException {
    String name = one.volume().name();
    releases.push(volumes.lock(name));
    writeProperties(one);
    Duration limit = Durations.toJava(job.getPauseLimit());
    try (BackupTools.Pause pause =
        restic
            .tools()
            .pauseWriters(restic.repository().getImage(), Set.of(name), limit, lasted -> {})) {
      ResticSnapshot saved = uploader.saveStopped(one.staging().scratch(), one.data(), tags);
      pause.verify();
      return saved;
    }
  }

  /** Returns empty for a volume that has no data on the node's disk, and should have none. */
  private Optional<Volume> find(VolumeBackup wanted) throws IOException {
    Optional<Volume> volume =
        volumes.find(wanted.getName()).filter(found -> found.directory().isPresent());
    if (wanted.getDataId() != 0
        && (volume.isEmpty() || new MarkFile(volume.get()).mark().isEmpty())) {
      throw new IOException("the data of volume %s is gone".formatted(wanted.getName()));
    }
    return volume;
  }

  private Optional<Volume> findPath(VolumeBackup wanted) throws IOException {
    Path path = volumes.hostPath(wanted.getName());
    if (Files.isDirectory(path) || Files.isRegularFile(path)) {
      return Optional.of(new Volume(wanted.getName(), "", Map.of(), Optional.of(path)));
    }
    if (!wanted.getMayBeMissing()) {
      throw new IOException("host path %s is gone".formatted(wanted.getName()));
    }
    return Optional.empty();
  }

  private NodeVolumes.Staging reserve(String name, long bytes) throws IOException {
    try {
      NodeVolumes.Staging staging = volumes.reserve(name, bytes);
      releases.push(staging::close);
      return staging;
    } catch (IOException e) {
      throw new IOException(
          "cannot stage a copy: %s; free some space, or set the label %s=stop, which stops its tasks during the upload (live does not, but corrupts the backup of a database)"
              .formatted(
                  Reason.of(e),
                  HostData.isPath(name)
                      ? BackupPathsLabel.KEY + "=" + name
                      : VolumeBackupLabel.KEY),
          e);
    }
  }

  /** Returns the instant that the copies are from. */
  private Instant copy(List<Staged> group) throws IOException {
    restic
        .progress()
        .accept(
            "copying "
                + group.stream().map(one -> one.volume().name()).collect(Collectors.joining(", ")));
    for (Staged one : group.stream().filter(each -> !each.singleFile()).toList()) {
      TreeCopy copy =
          new TreeCopy(
              one.data(),
              one.staging().data(),
              NodeVolumes.parent(one.staging().scratch()),
              clock,
              threads);
      releases.push(copy::close);
      copies.add(copy);
    }
    // A pass is worth repeating while it gets much shorter.
    long previous = Long.MAX_VALUE;
    for (int passes = 0; passes < LIVE_PASSES_MAX; passes++) {
      long start = clock.nanoTime();
      for (TreeCopy copy : copies) {
        copy.pass(false);
        copy.await();
      }
      long took = clock.nanoTime() - start;
      if (took < SHORT_PASS.toNanos() || took > previous / 2) {
        break;
      }
      previous = took;
    }
    Instant instant = lastPass(group);
    for (TreeCopy copy : copies) {
      copy.await();
    }
    return instant;
  }

  private Instant lastPass(List<Staged> group) throws IOException {
    Set<String> names = group.stream().map(one -> one.volume().name()).collect(Collectors.toSet());
    List<Runnable> locks = new ArrayList<>();
    try {
      for (Staged one : group) {
        locks.add(volumes.lock(one.volume().name()));
        writeProperties(one);
      }
      try (BackupTools.Pause pause =
          restic
              .tools()
              .pauseWriters(
                  restic.repository().getImage(),
                  names,
                  Durations.toJava(job.getPauseLimit()),
                  lasted -> paused = lasted)) {
        pausedHealthCheck = pause.affectsHealth();
        try {
          for (TreeCopy copy : copies) {
            copy.pass(true);
          }
          for (Staged one : group.stream().filter(Staged::singleFile).toList()) {
            Files.copy(
                one.data(),
                one.staging().data().resolve(HostFiles.FILE),
                StandardCopyOption.COPY_ATTRIBUTES,
                LinkOption.NOFOLLOW_LINKS);
          }
        } catch (IOException e) {
          pause.verify(); // explains a file that has changed
          throw e;
        }
        pause.verify();
        return clock.now();
      }
    } finally {
      locks.forEach(Runnable::run);
    }
  }

  private static void writeProperties(Staged one) throws IOException {
    Files.write(
        one.staging().scratch().resolve(PROPERTIES),
        VolumeProperties.newBuilder()
            .putAllLabels(one.volume().labels())
            .setSentFiles(
                HostData.isPath(one.volume().name())
                    ? ByteString.EMPTY
                    : new SentRecord(one.data()).read())
            .setSingleFile(one.singleFile())
            .build()
            .toByteArray());
  }

  @Override
  public void close() {
    releases.forEach(Runnable::run);
  }
}
