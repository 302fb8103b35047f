package dev.swarm.worker.data.volume;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.model.spec.VolumeBackupLabel;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeBackup.Mode;
import dev.swarm.worker.data.volume.MarkFiles.MarkFile;
import dev.swarm.worker.engine.VolumeStore.Volume;
import dev.swarm.worker.engine.support.BackupTools;
import dev.swarm.worker.os.files.ParentSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backs up a group of volumes as of one instant. It copies their changes to staging while their
 * tasks run, pauses the writers for the last pass, and uploads after they have resumed. A volume
 * needs no copy if the leader has stopped its tasks, or if nothing changes it. Used once; blocks.
 */
final class VolumeSaver implements AutoCloseable {
  /** The file beside a volume's data in its snapshot. */
  static final String PROPERTIES = "properties";

  static final int DISTURBED_ATTEMPTS_MAX = 5;

  private static final Logger LOG = LoggerFactory.getLogger(VolumeSaver.class);
  private static final int ATTEMPTS_WITH_PARENTS = 2;

  /**
   * A volume with fewer inodes is staged even if nothing changes it. Staging so few files costs
   * less than an upload in place that a concurrent write invalidates.
   */
  private static final long IN_PLACE_INODES_MIN = 10_000;

  private final NodeVolumes volumes;
  private final Restic restic;
  private final BackupJob job;
  private final Clock clock;
  private final Executor threads;
  private final Deque<Runnable> releases = new ArrayDeque<>();
  private final Map<String, StagedVolume> copies = new LinkedHashMap<>();
  private final Map<String, QuietVolume> quiet = new HashMap<>();

  /**
   * The bytes that discarded attempts have uploaded in place, by volume. They count toward the size
   * that this backup adds to the repository.
   */
  private final Map<String, Long> discardedBytes = new HashMap<>();

  private final Instant start;
  private long inPlaceInodesMin = IN_PLACE_INODES_MIN;
  private Duration paused = Duration.ZERO;
  private boolean pausedHealthCheck;
  private boolean probesStore = true;

  VolumeSaver(NodeVolumes volumes, Restic restic, BackupJob job, Clock clock, Executor threads) {
    this.volumes = volumes;
    boolean tasksAreStopped =
        job.getVolumesList().stream().anyMatch(one -> one.getMode() == Mode.STOP);
    this.restic =
        tasksAreStopped
            ? new Restic(new OutageLimit(restic.tools()), restic.repository(), restic.progress())
            : restic;
    this.job = job;
    this.clock = clock;
    this.threads = threads;
    start = clock.now();
  }

  /**
   * Saves the group. If a writer disturbs a copy or an upload in place, or a parent snapshot is
   * unusable, the whole group starts again, so that all its snapshots are from one instant.
   */
  List<VolumeBackup> save() throws IOException {
    int unusableParents = 0;
    int disturbances = 0;
    while (true) {
      try {
        return saveGroup(unusableParents < ATTEMPTS_WITH_PARENTS);
      } catch (QuietVolume.RejectedException e) {
        readInPlaceFrom(Long.MAX_VALUE);
        discardAttempt(e);
      } catch (ParentSnapshot.UnusableException e) {
        if (++unusableParents > ATTEMPTS_WITH_PARENTS) {
          throw e;
        }
        discardAttempt(e);
      } catch (BackupTools.DisturbedException e) {
        if (++disturbances == DISTURBED_ATTEMPTS_MAX) {
          throw new IOException("%d attempts failed: %s".formatted(disturbances, Reason.of(e)), e);
        }
        discardAttempt(e);
      }
    }
  }

  private void discardAttempt(IOException cause) {
    LOG.info(
        "backup job {} starts again: {}",
        Printable.of(job.getName()),
        Printable.of(Reason.of(cause)));
    quiet.forEach((name, volume) -> discardedBytes.merge(name, volume.addedBytes(), Long::sum));
    close();
  }

  /**
   * Skips the first check that the store is reachable. Call it only if the node has restic's image,
   * and has just reached the store.
   */
  void skipProbe() {
    probesStore = false;
  }

  /** Sets the number of inodes below which a volume is staged even if nothing changes it. */
  void readInPlaceFrom(long inodes) {
    inPlaceInodesMin = inodes;
  }

  boolean pausedHealthCheck() {
    return pausedHealthCheck;
  }

  private List<VolumeBackup> saveGroup(boolean withParents) throws IOException {
    List<VolumeBackup> results = new ArrayList<>();
    List<BackupSource> sources = new ArrayList<>();
    for (VolumeBackup wanted : job.getVolumesList()) {
      open(wanted)
          .ifPresentOrElse(
              sources::add, () -> results.add(wanted.toBuilder().setMode(Mode.OFF).build()));
    }
    if (sources.isEmpty()) {
      return results;
    }
    if (probesStore) {
      restic.reach();
    }
    // A further attempt checks again, because the store may have caused the failure.
    probesStore = true;
    List<BackupSource> staged = sources.stream().filter(one -> one.mode() == Mode.PAUSE).toList();
    createCopies(staged, new StagingSpace(sources.getFirst().staging().scratch()));
    estimate(withParents);
    chooseQuietVolumes();
    makeRoom(withParents);
    Instant instant = copy(staged);
    // The volumes that are read in place go first, because any write until the end of their upload
    // invalidates their snapshots.
    sources.sort(Comparator.comparing(source -> !quiet.containsKey(source.name())));
    for (BackupSource source : sources) {
      results.add(upload(source, instant));
    }
    return results;
  }

  /**
   * Prepares a volume or host path for its backup. Returns empty if it has nothing to save, or its
   * backup mode is off.
   */
  private Optional<BackupSource> open(VolumeBackup wanted) throws IOException {
    String name = wanted.getName();
    Optional<Volume> found =
        switch (TaskData.named(name)) {
          case TaskData.HostPath _ -> findPath(wanted);
          case TaskData.Volume _ -> find(wanted);
        };
    Volume volume = found.orElse(null);
    if (volume == null || modeOf(wanted, volume) == Mode.OFF) {
      return Optional.empty();
    }
    Path data = NodeVolumes.directory(volume);
    boolean singleFile = Files.isRegularFile(data);
    // A single file is always copied during a pause, because restic reads only directories in
    // place.
    Mode mode = singleFile ? Mode.PAUSE : modeOf(wanted, volume);
    NodeVolumes.Staging staging = volumes.reserve(name, 0);
    releases.push(staging::close);
    Restic uploader =
        new Restic(
            restic.tools(),
            restic.repository(),
            done -> restic.progress().accept("uploading %s: %s".formatted(name, done)));
    return Optional.of(
        new BackupSource(volume, data, mode, singleFile, staging, uploader, job.getTag()));
  }

  private static Mode modeOf(VolumeBackup wanted, Volume volume) {
    return wanted.getMode() == Mode.BY_LABEL
        ? VolumeBackupLabel.of(volume.labels()).orElse(Mode.PAUSE)
        : wanted.getMode();
  }

  /**
   * Returns the volume, or empty if it has no directory on this node. Throws if the leader expects
   * data in the volume, and the volume or its mark is gone.
   */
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

  private void createCopies(List<BackupSource> group, StagingSpace space) throws IOException {
    for (BackupSource source : group) {
      if (source.singleFile()) {
        space.claim(source.name(), Files.size(source.data()));
        continue;
      }
      space.require(source.name(), 0);
      StagedVolume copy = new StagedVolume(source, space, clock, threads);
      releases.push(copy::close);
      copies.put(source.name(), copy);
    }
  }

  private void estimate(boolean withParents) throws IOException {
    for (StagedVolume copy : copies.values()) {
      if (!withParents) {
        copy.forgetParent();
      }
      copy.estimate();
    }
  }

  private void chooseQuietVolumes() throws IOException {
    for (Map.Entry<String, StagedVolume> copy : copies.entrySet()) {
      Optional<QuietVolume> volume = copy.getValue().inPlace(inPlaceInodesMin);
      if (volume.isPresent()) {
        releases.push(volume.get()::close);
        quiet.put(copy.getKey(), volume.get());
      }
    }
    copies.keySet().removeAll(quiet.keySet());
  }

  /**
   * Reserves staging space for each copy, the smallest first. A copy that does not fit needs a
   * {@linkplain StagedVolume#seed seed}. This order leaves that to the large volumes, where a seed
   * saves the most space.
   */
  private void makeRoom(boolean withParents) throws IOException {
    List<StagedVolume> bySize = new ArrayList<>(copies.values());
    bySize.sort(Comparator.comparingLong(StagedVolume::estimatedBytes));
    for (StagedVolume copy : bySize) {
      copy.claimInodes();
      if (withParents && copy.needsSeed()) {
        copy.seed();
      }
      copy.begin(start);
    }
  }

  /** Copies the group to staging, and returns the instant whose state the copies have. */
  private Instant copy(List<BackupSource> group) throws IOException {
    String names = group.stream().map(BackupSource::name).collect(Collectors.joining(", "));
    restic.progress().accept("copying " + names);
    LivePasses.run(clock, this::livePass);
    Instant instant = lockedLastPass(group);
    for (StagedVolume copy : copies.values()) {
      copy.finish();
    }
    return instant;
  }

  private boolean livePass() throws IOException {
    for (StagedVolume copy : copies.values()) {
      copy.livePass();
    }
    return copies.values().stream().anyMatch(StagedVolume::copiedMuch);
  }

  private Instant lockedLastPass(List<BackupSource> group) throws IOException {
    List<Runnable> locks = new ArrayList<>();
    try {
      for (BackupSource source : group) {
        locks.add(volumes.lock(source.name()));
        source.writeProperties();
      }
      return pausedLastPass(group.stream().filter(one -> !quiet.containsKey(one.name())).toList());
    } finally {
      locks.forEach(Runnable::run);
    }
  }

  private Instant pausedLastPass(List<BackupSource> group) throws IOException {
    try (BackupTools.Pause pause = pauseWriters(group, lasted -> paused = lasted)) {
      pausedHealthCheck = pause.affectsHealth();
      try {
        lastPass(group);
      } catch (IOException e) {
        // If a writer ran during the pause, that is the cause to report.
        pause.verify();
        throw e;
      }
      pause.verify();
      return clock.now();
    }
  }

  private void lastPass(List<BackupSource> group) throws IOException {
    for (StagedVolume copy : copies.values()) {
      copy.lastPass();
    }
    for (BackupSource source : group.stream().filter(BackupSource::singleFile).toList()) {
      Files.copy(
          source.data(),
          source.staging().data().resolve(HostFiles.FILE),
          StandardCopyOption.COPY_ATTRIBUTES,
          LinkOption.NOFOLLOW_LINKS);
    }
  }

  private BackupTools.Pause pauseWriters(List<BackupSource> group, Consumer<Duration> lasted)
      throws IOException {
    Set<String> names = group.stream().map(BackupSource::name).collect(Collectors.toSet());
    Duration limit = Durations.toJava(job.getPauseLimit());
    return restic.tools().pauseWriters(restic.repository().getImage(), names, limit, lasted);
  }

  private VolumeBackup upload(BackupSource source, Instant instant) throws IOException {
    ResticSnapshot snapshot =
        switch (source.mode()) {
          case LIVE -> saveLive(source);
          case STOP -> saveStopped(source);
          default -> saveAsOfPause(source);
        };
    long addedBytes = snapshot.getAddedBytes() + discardedBytes.getOrDefault(source.name(), 0L);
    return VolumeBackup.newBuilder()
        .setName(source.name())
        .setMode(source.mode())
        .setSnapshot(snapshot.toBuilder().setAddedBytes(addedBytes))
        .setTakenAt(Durations.toWire(source.mode() == Mode.LIVE ? clock.now() : instant))
        .setPaused(Durations.toWire(source.mode() == Mode.PAUSE ? paused : Duration.ZERO))
        .build();
  }

  private ResticSnapshot saveAsOfPause(BackupSource source) throws IOException {
    QuietVolume inPlace = quiet.get(source.name());
    if (inPlace != null) {
      return inPlace.upload();
    }
    return source.singleFile()
        ? source.restic().save(source.staging().scratch(), source.backupTags())
        : Objects.requireNonNull(copies.get(source.name())).upload();
  }

  private static ResticSnapshot saveLive(BackupSource source) throws IOException {
    source.writeProperties();
    return source.restic().saveLive(source.staging().scratch(), source.data(), source.backupTags());
  }

  /**
   * Uploads a volume in place while the leader keeps its tasks stopped. The leader cannot stop
   * other containers that write the volume, so those are paused.
   */
  private ResticSnapshot saveStopped(BackupSource source) throws IOException {
    releases.push(volumes.lock(source.name()));
    source.writeProperties();
    try (BackupTools.Pause pause = pauseWriters(List.of(source), lasted -> {})) {
      Path root = source.staging().scratch();
      ResticSnapshot saved =
          switch (TaskData.named(source.name())) {
            case TaskData.HostPath _ ->
                source
                    .restic()
                    .saveStoppedPath(root, source.data(), clock.now(), source.backupTags());
            case TaskData.Volume _ ->
                source.restic().saveStopped(root, source.data(), source.backupTags());
          };
      try {
        pause.verify();
      } catch (BackupTools.DisturbedException e) {
        // Not a DisturbedException, which would start another attempt. A second upload would keep
        // the tasks stopped for twice as long.
        throw new IOException("a container that is not a task wrote during the upload", e);
      }
      return saved;
    }
  }

  @Override
  public void close() {
    copies.clear();
    quiet.clear();
    while (!releases.isEmpty()) {
      releases.pop().run();
    }
  }
}
