package dev.swarm.worker.data.volume;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.model.spec.VolumeBackupLabel;
import dev.swarm.host.DurableFiles;
import dev.swarm.host.net.MachineId;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.v1.VolumeMark;
import dev.swarm.worker.data.volume.MarkFiles.MarkFile;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.VolumeStore.Use;
import dev.swarm.worker.engine.VolumeStore.Volume;
import dev.swarm.worker.engine.support.ExtendedVolumeStore;
import dev.swarm.worker.os.files.TreeSize;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rules for reading and writing this node's volumes. Thread-safe; all methods block. */
final class NodeVolumes {
  private static final Logger LOG = LoggerFactory.getLogger(NodeVolumes.class);
  private static final String STAGING_LABEL = "dev.swarm.volume.staging";
  private static final String STAGING_PREFIX = "swarm-staging-";

  private final VolumeStore store;
  private final NodeMarks marks;
  private final FileSystemGuard fileSystems;
  private final AtomicLong stagingCount = new AtomicLong();
  private final Set<String> locked = ConcurrentHashMap.newKeySet();
  private final Set<String> activeStaging = ConcurrentHashMap.newKeySet();

  NodeVolumes(VolumeStore store, NodeMarks marks, FileSystemGuard fileSystems) {
    this.fileSystems = fileSystems;
    this.marks = marks;
    this.store = store;
  }

  ListVolumesResponse list(ListVolumesRequest request) throws IOException {
    Set<String> used = store.uses().stream().map(Use::volume).collect(Collectors.toSet());
    ListVolumesResponse.Builder response = ListVolumesResponse.newBuilder();
    for (Volume volume : listed(request.getName())) {
      String name = volume.name();
      if (!isStaging(volume)) {
        VolumeCopy.Builder copy = response.addCopiesBuilder().setName(name);
        copy.setDriver(volume.driver()).setInUse(used.contains(name));
        if (request.getSizes() && volume.directory().isPresent()) {
          TreeSize size = TreeSize.of(volume.directory().get());
          copy.setSizeBytes(size.bytes()).setLastWrite(size.lastWrite());
        }
      }
    }
    if (!request.getComposeProject().isEmpty()) {
      response.addAllComposeContainers(store.composeContainers(request.getComposeProject()));
      ExtendedVolumeStore.of(store)
          .flatMap(ExtendedVolumeStore::nameHolder)
          .ifPresent(holder -> response.setHoldsNames(holder.holds(request.getComposeProject())));
      MachineId.read().ifPresent(machine -> response.putMachines("", machine));
    }
    return response.build();
  }

  /** Returns the volume with the name, or all if the name is empty. */
  private List<Volume> listed(String name) {
    if (name.isEmpty()) {
      return store.list();
    }
    // find() would also return an anonymous volume that no task has kept, which list() omits.
    return AnonymousVolumePolicy.isGeneratedName(name)
        ? store.list().stream().filter(volume -> volume.name().equals(name)).toList()
        : store.find(name).stream().toList();
  }

  /** Removes a volume, if it exists. */
  void remove(String name) throws IOException {
    if (store.find(name).isPresent()) {
      requireUnused(name, _ -> true);
      store.remove(name);
    }
  }

  /**
   * Moves a volume's data directory to the empty volume {@code receiver}, and leaves the first
   * volume empty. Does nothing if an earlier call has moved the files.
   */
  void handOver(String name, String receiver) throws IOException {
    MarkFile from = new MarkFile(get(name));
    MarkFile to = new MarkFile(get(receiver));
    requireUnused(name, _ -> true);
    requireUnused(receiver, _ -> true);
    if (to.hasFiles()) {
      if (from.hasFiles()) {
        throw new IOException("volume %s has files too".formatted(receiver));
      }
      return;
    }
    Path source = directory(from.volume());
    Map<String, Object> attributes = Files.readAttributes(source, "unix:uid,gid,mode");
    synchronized (marks) {
      // A rename replaces a directory only if it is empty, so this cannot destroy data.
      Files.move(source, directory(to.volume()), StandardCopyOption.ATOMIC_MOVE);
      Files.createDirectories(source);
      for (Map.Entry<String, Object> attribute : attributes.entrySet()) {
        Files.setAttribute(source, "unix:" + attribute.getKey(), attribute.getValue());
      }
      from.delete();
    }
    DurableFiles.force(parent(directory(to.volume())));
    DurableFiles.force(parent(source));
  }

  Volume get(String name) throws IOException {
    return store.find(name).orElseThrow(() -> new IOException("the volume does not exist"));
  }

  /**
   * Locks a volume, so that a deploy's edits cannot overlap with another transfer that reads or
   * edits it. Returns the action that unlocks it.
   *
   * @throws IOException if the volume is locked already
   */
  Runnable lock(String name) throws IOException {
    if (!locked.add(name)) {
      throw new IOException("a move or another deploy is using the volume; try again");
    }
    return () -> locked.remove(name);
  }

  /** Marks a move's source as superseded, and returns the mark for the destination. */
  VolumeMark send(Volume volume, long generation) throws IOException {
    return marks.send(new MarkFile(volume), generation);
  }

  static Path directory(Volume volume) throws IOException {
    return volume
        .directory()
        .orElseThrow(() ->
            new IOException(
                "the volume is not a plain local volume: it has another driver or driver"
                    + " options, or the daemon cannot access its directory"));
  }

  /**
   * Returns the parent of a volume's data directory, which holds files such as the volume's mark.
   */
  static Path parent(Path directory) {
    return Objects.requireNonNull(directory.getParent());
  }

  /** Returns the names of the running containers whose mount of the volume matches. */
  List<String> users(String name, Predicate<Use> which) {
    return store.uses().stream()
        .filter(use -> use.volume().equals(name) && which.test(use))
        .map(Use::container)
        .distinct()
        .toList();
  }

  void requireUnused(String name, Predicate<Use> which) throws IOException {
    List<String> users = users(name, which);
    if (!users.isEmpty()) {
      throw new IOException(
          "container %s is running with the volume; stop it first".formatted(users.getFirst()));
    }
  }

  /**
   * Throws unless incoming data may replace the volume: it must be unused, and be missing, be
   * empty, have only files from an image, or have the mark {@code overwrites}. Returns the volume
   * if it has files.
   */
  private Optional<Volume> requireVacant(String name, VolumeMark overwrites) throws IOException {
    Optional<Volume> existing = store.find(name);
    if (existing.isEmpty()) {
      return existing;
    }
    MarkFile copy = new MarkFile(existing.get());
    boolean hasFiles = copy.hasFiles();
    if (hasFiles
        && copy.mark().filter(mark -> mark.equals(overwrites) || mark.getDataId() == 0).isEmpty()) {
      throw new IOException(
          "a volume of that name has other data; remove it with 'swarm volume rm' first");
    }
    requireUnused(name, _ -> true);
    return existing.filter(volume -> hasFiles);
  }

  /**
   * Creates a staging volume for about {@code bytes} of incoming data, if {@link #requireVacant}
   * accepts the destination.
   *
   * @param overwrites the mark of an old copy on this node, if there is one. Its files move to the
   *     staging volume, so that the sender needs to send only the differences.
   */
  Staging stage(String name, long bytes, VolumeMark overwrites) throws IOException {
    Optional<Volume> old =
        requireVacant(name, overwrites).filter(volume -> overwrites.getDataId() != 0);
    removeLeftovers();
    Staging staging = new Staging(name);
    try {
      staging.create(
          old.isEmpty() ? bytes : Math.max(0, bytes - TreeSize.of(directory(old.get())).bytes()));
      if (old.isPresent()) {
        staging.takeFiles(old.get(), overwrites, staging.data());
      }
      return staging;
    } catch (IOException | RuntimeException e) {
      staging.close();
      throw e;
    }
  }

  /**
   * Creates an empty staging volume with room for {@code bytes}. Unlike {@link #stage}, it does not
   * check or touch the volume {@code name}.
   */
  Staging reserve(String name, long bytes) throws IOException {
    removeLeftovers();
    Staging staging = new Staging(name);
    try {
      staging.create(bytes);
      return staging;
    } catch (IOException | RuntimeException e) {
      staging.close();
      throw e;
    }
  }

  static void requireSpace(Path directory, long bytes, String user) throws IOException {
    long free = Files.getFileStore(directory).getUsableSpace();
    if (Long.compareUnsigned(free, bytes) < 0) {
      throw new IOException(
          "%s needs %d MiB, but only %d MiB are free".formatted(user, bytes >>> 20, free >> 20));
    }
  }

  /**
   * Marks a volume as unfinished before a restore replaces it, so that no task starts on a partly
   * restored group. Creates the volume if necessary.
   */
  void markUnfinished(String name, Map<String, String> labels, long attempt) throws IOException {
    MarkFile copy = new MarkFile(store.find(name).orElseGet(() -> store.create(name, labels)));
    synchronized (marks) {
      copy.storeUnfinished(attempt);
    }
  }

  Optional<Volume> find(String name) {
    return switch (TaskData.named(name)) {
      case TaskData.HostPath _ -> Optional.empty();
      case TaskData.Volume(String volume) -> store.find(volume);
    };
  }

  Path hostPath(String name) throws IOException {
    fileSystems.beforeBackup(name);
    return HostFiles.resolve(store, name);
  }

  Path hostPathToRestore(String name) throws IOException {
    fileSystems.beforeRestore(name);
    return HostFiles.resolve(store, name);
  }

  static boolean isStaging(Volume volume) {
    return volume.name().startsWith(STAGING_PREFIX) && volume.labels().containsKey(STAGING_LABEL);
  }

  /** Removes the staging volumes of transfers that have ended, or that a crash interrupted. */
  synchronized void removeLeftovers() {
    try {
      for (Volume volume : store.list()) {
        if (isStaging(volume) && !activeStaging.contains(volume.name())) {
          if (volume.directory().isPresent()) {
            StagingImage.unmount(volume.directory().get());
          }
          store.remove(volume.name());
        }
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("cannot remove staging volumes until the next transfer: {}", Reason.of(e));
    }
  }

  /**
   * Holds incoming data until it is complete. It is a volume of its own, which puts it on the right
   * file system and lets the engine account for it.
   */
  final class Staging implements AutoCloseable {
    private final String target;
    private final String name = STAGING_PREFIX + stagingCount.incrementAndGet();
    private Path root = Path.of("");

    private Staging(String target) {
      this.target = target;
    }

    private void create(long bytes) throws IOException {
      activeStaging.add(name);
      root = directory(store.create(name, Map.of(STAGING_LABEL, target)));
      requireSpace(root, bytes, "the volume");
      createEmpty(data());
    }

    /**
     * Moves the still empty staging directory to a {@link StagingImage}, for a disk with too few
     * inodes. The data can then no longer be installed, because no rename crosses file systems.
     */
    void moveToImage(long bytes, long inodes) throws IOException {
      root = StagingImage.mount(root, bytes, inodes);
      createEmpty(data());
    }

    private void createEmpty(Path directory) throws IOException {
      // Sets the mode explicitly: the daemon's umask may be strict, and an archive need not have an
      // entry that gives its root a mode.
      Files.setPosixFilePermissions(
          Files.createDirectory(directory), PosixFilePermissions.fromString("rwxr-xr-x"));
      // With user namespaces, the engine gives a new volume to the containers' root user.
      for (String owner : List.of("unix:uid", "unix:gid")) {
        Files.setAttribute(directory, owner, Files.getAttribute(root, owner));
      }
    }

    /**
     * Moves a volume's files to {@code to}, and leaves the volume empty. Throws if its mark is no
     * longer {@code expected}, which means that a task has begun to write it.
     */
    private void takeFiles(Volume volume, VolumeMark expected, Path to) throws IOException {
      synchronized (marks) {
        MarkFile copy = new MarkFile(volume);
        if (!copy.mark().equals(Optional.of(expected))) {
          throw new IOException("a task has begun to use the volume of that name");
        }
        copy.delete();
        Files.move(directory(volume), to, StandardCopyOption.ATOMIC_MOVE);
        createEmpty(directory(volume));
      }
    }

    Path data() {
      return root.resolve("data");
    }

    Path scratch() {
      return root;
    }

    /**
     * Throws if the staging volume is gone. {@code docker volume prune} can delete it during a
     * copy, and the copy would not notice every missing file.
     */
    void requireExists() throws IOException {
      if (store.find(name).isEmpty()) {
        throw new IOException("the staged copy was deleted, as by a prune; try again");
      }
    }

    /** Moves the files that the volume has now, if any, to a new volume. */
    void keepExisting(String keptName, Map<String, String> labels) throws IOException {
      Optional<MarkFile> existing = store.find(target).map(MarkFile::new);
      requireUnused(target, _ -> true);
      if (existing.isEmpty() || !existing.get().hasFiles()) {
        return;
      }
      Path from = directory(existing.get().volume());
      Path to = directory(store.create(keptName, labels));
      synchronized (marks) {
        // A rename replaces a directory only if it is empty, so this cannot destroy data.
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        createEmpty(from);
        existing.get().delete();
      }
      DurableFiles.force(parent(to));
    }

    /**
     * Moves the volume's files to the new volume {@code keptName}, and installs the staged data,
     * which must already be flushed to disk. The volume keeps its mark, so it stays the current
     * copy.
     */
    void replace(String keptName, ByteString record) throws IOException {
      if (store.find(keptName).isPresent()) {
        throw new IOException("volume %s already exists; try again".formatted(keptName));
      }
      MarkFile copy = new MarkFile(get(target));
      Path directory = directory(copy.volume());
      requireUnused(target, _ -> true);
      Path kept =
          directory(store.create(keptName, Map.of(VolumeBackupLabel.KEY, VolumeBackupLabel.OFF)));
      SentRecord sent = new SentRecord(directory);
      synchronized (marks) {
        Optional<VolumeMark> mark = copy.mark().filter(found -> found.getDataId() != 0);
        // The mark is removed first and stored again last. After a crash between the two moves, the
        // volume then counts as gone, and no task starts on the empty directory.
        sent.write(ByteString.EMPTY);
        copy.delete();
        Files.move(directory, kept, StandardCopyOption.ATOMIC_MOVE);
        Files.move(data(), directory, StandardCopyOption.ATOMIC_MOVE);
        if (mark.isPresent()) {
          copy.store(mark.get());
        }
      }
      DurableFiles.force(parent(kept));
      DurableFiles.force(parent(parent(kept)));
      sent.write(record);
    }

    /**
     * Creates the target volume, and moves the staged data into it. The data must already be
     * flushed to disk.
     */
    void install(Map<String, String> labels, Optional<VolumeMark> mark, ByteString record)
        throws IOException {
      Optional<Volume> fromImage = requireVacant(target, VolumeMarks.NONE);
      if (fromImage.isPresent()) {
        takeFiles(fromImage.get(), VolumeMarks.NONE, root.resolve("discarded"));
      }
      MarkFile copy = new MarkFile(store.create(target, labels));
      Path directory = directory(copy.volume());
      new SentRecord(directory).write(record);
      synchronized (marks) {
        // A rename replaces a directory only if it is empty, so this cannot destroy data.
        Files.move(data(), directory, StandardCopyOption.ATOMIC_MOVE);
        if (mark.isPresent()) {
          copy.store(mark.get());
        } else {
          copy.delete();
        }
      }
      for (Path changed : List.of(parent(directory), parent(parent(directory)))) {
        try (FileChannel channel = FileChannel.open(changed)) {
          channel.force(true);
        }
      }
    }

    @Override
    public void close() {
      activeStaging.remove(name);
      removeLeftovers();
    }
  }
}
