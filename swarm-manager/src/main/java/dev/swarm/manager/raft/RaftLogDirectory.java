package dev.swarm.manager.raft;

import dev.swarm.core.base.io.StateMachine;
import dev.swarm.host.DurableFiles;
import dev.swarm.host.FileTrees;
import dev.swarm.manager.raft.RaftLogFileInspector.LastEntry;
import dev.swarm.manager.raft.RaftOptions.Start;
import dev.swarm.manager.raft.snapshot.Snapshots;
import dev.swarm.manager.raft.storage.Sealer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locks and validates a Raft replica's directory, and prepares it for a new cluster, join, restart
 * or restore.
 */
final class RaftLogDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLogDirectory.class);
  private static final Set<StandardOpenOption> LOCK_FILE =
      Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  /**
   * How long to wait for the directory's lock, which a log that was just stopped may still hold;
   * see {@link RatisLog#stop}.
   */
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration LOCK_POLL = Duration.ofMillis(20);

  static final String SNAPSHOTS = "snapshots";
  static final String FORCED = "forced";
  private static final String DROPPED = "dropped";
  private static final String WHAT = "what";

  private final UUID group;
  private final Path storage;
  private final FileChannel lock;
  private final Snapshots snapshots;
  private final boolean startsAlone;

  private RaftLogDirectory(
      UUID group, Path storage, FileChannel lock, Snapshots snapshots, boolean startsAlone) {
    this.group = group;
    this.storage = storage;
    this.lock = lock;
    this.snapshots = snapshots;
    this.startsAlone = startsAlone;
  }

  /**
   * Locks and validates the Raft log directory.
   *
   * @throws IOException if it is in use, damaged, another cluster's, or wrong for the start mode
   */
  static RaftLogDirectory open(RaftOptions options, Sealer sealer, JoinMark join)
      throws IOException {
    DurableFiles.createDirectory(options.directory());
    FileChannel lock = lock(options.directory());
    try {
      return prepare(options, sealer, join, lock);
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  static Path storage(Path directory) {
    return directory.resolve("raft");
  }

  /** Writes a new log's initial state as the snapshot before its first entry. */
  static void begin(Path directory, Sealer sealer, StateMachine.Image image) throws IOException {
    new Snapshots(directory.resolve(SNAPSHOTS), sealer, 1).begin(image);
  }

  /** Deletes the directory. It is renamed first, so that a crash leaves no partial log. */
  static void delete(Path directory) throws IOException {
    Path left = directory.resolveSibling(directory.getFileName() + ".left");
    FileTrees.delete(left);
    if (Files.exists(directory)) {
      Files.move(directory, left, StandardCopyOption.ATOMIC_MOVE);
      FileTrees.delete(left);
    }
  }

  private static RaftLogDirectory prepare(
      RaftOptions options, Sealer sealer, JoinMark join, FileChannel lock) throws IOException {
    Path storage = storage(options.directory());
    UUID group = RaftLogFileInspector.group(options.clusterId());
    var files = new RaftLogFileInspector(storage, group);
    files.checkCluster();
    var snapshots =
        new Snapshots(options.directory().resolve(SNAPSHOTS), sealer, options.snapshots().kept());
    boolean exists = files.exist() || snapshots.latest().isPresent();
    switch (options.start()) {
      case NEW_CLUSTER -> require(!exists, options, "already contains a Raft log");
      case RESTORED -> {
        require(!files.exist(), options, "already contains a Raft log");
        require(exists, options, "contains no restored state to start from");
      }
      case RESTART, FORCE_NEW_CLUSTER -> require(exists, options, "contains no Raft log");
      case JOIN -> {
        // An interrupted join may have left part of the leader's log, which is reused.
      }
    }
    join.open(options.start() == Start.JOIN && !exists);
    Optional<LogEntryProto> presentVoters = join.voters();
    if (exists && presentVoters.isPresent()) {
      files.saveVotersIfNewer(presentVoters.get());
    }
    files.dropCovered(covered(snapshots));
    if (options.start() == Start.FORCE_NEW_CLUSTER) {
      if (join.isUnfinished()) {
        require(
            !join.isCopying(lastEntry(files, snapshots).index()),
            options,
            "contains only a part of the Raft log, because this manager has not finished joining:"
                + " use another manager, or restore a backup");
        join.remove();
      }
      DurableFiles.replace(options.directory().resolve(FORCED), new byte[0]);
      dropDamaged(options.directory(), files, covered(snapshots));
    }
    LastEntry last = lastEntry(files, snapshots);
    boolean alone = options.start().isNewLog() || files.isOnlyVoter(options.self().id());
    if (options.start() == Start.FORCE_NEW_CLUSTER) {
      files.makeOnlyVoter(options.self(), last);
      LOG.warn(
          "forcing a new cluster: this manager becomes the only Raft voter after Raft entry {}",
          last.index());
      alone = true;
    }
    if (alone || !exists) {
      files.repairEmptyVote(last);
    }
    return new RaftLogDirectory(group, storage, lock, snapshots, alone);
  }

  private static long covered(Snapshots snapshots) {
    return snapshots.latest().map(Snapshots.Stored::index).orElse(-1L);
  }

  /**
   * Moves damaged log segments to a subdirectory, and reports the lost entries there and in a
   * warning.
   */
  private static void dropDamaged(Path directory, RaftLogFileInspector files, long covered)
      throws IOException {
    Path quarantine = directory.resolve(DROPPED);
    Optional<RaftLogFileInspector.LostEntries> lost = files.quarantineDamaged(quarantine, covered);
    if (lost.isPresent()) {
      String what =
          "entries %d to %d of the Raft log could not be read when this manager forced a new cluster: the changes in those entries are lost. The unreadable files are in %s; delete that directory when you no longer need the files"
              .formatted(lost.get().first(), lost.get().last(), quarantine);
      DurableFiles.replace(quarantine.resolve(WHAT), what.getBytes(StandardCharsets.UTF_8));
      LOG.warn(what);
    }
  }

  /**
   * Describes the damaged Raft entries that force-new-cluster discarded; empty if there were none.
   */
  static Optional<String> dropped(Path directory) throws IOException {
    Path what = directory.resolve(DROPPED).resolve(WHAT);
    return Files.exists(what) ? Optional.of(Files.readString(what)) : Optional.empty();
  }

  /**
   * Returns the last entry of the log or the Raft snapshot. Deletes the log if the snapshot is
   * ahead, as after a crash during catch-up, because Ratis could not append to that log.
   */
  private static LastEntry lastEntry(RaftLogFileInspector files, Snapshots snapshots)
      throws IOException {
    LastEntry last = files.check();
    Optional<Snapshots.Stored> latest = snapshots.latest();
    long covered = covered(snapshots);
    if (covered <= last.index()) {
      files.requireAll(covered);
      return last;
    }
    files.drop();
    return new LastEntry(latest.get().term(), latest.get().index());
  }

  private static void require(boolean condition, RaftOptions options, String what)
      throws IOException {
    if (!condition) {
      throw new IOException(options.directory() + " " + what);
    }
  }

  private static FileChannel lock(Path directory) throws IOException {
    Path file = directory.resolve("lock");
    FileChannel channel = FileChannel.open(file, LOCK_FILE, OWNER_ONLY);
    // Any user who can read a file can lock it, and older versions left it world-readable.
    Files.setPosixFilePermissions(file, OWNER_ONLY.value());
    try {
      for (long pollsLeft = LOCK_TIMEOUT.dividedBy(LOCK_POLL); !tryLock(channel); pollsLeft--) {
        if (pollsLeft == 0) {
          throw new IOException(directory + " is in use by another manager");
        }
        Thread.sleep(LOCK_POLL);
      }
      return channel;
    } catch (InterruptedException e) {
      channel.close();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the lock on " + directory);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false; // Another log in this process holds the lock.
    }
  }

  UUID group() {
    return group;
  }

  Path storage() {
    return storage;
  }

  Snapshots snapshots() {
    return snapshots;
  }

  /** Returns whether the files on disk list this manager as the only Raft voter. Only a hint. */
  boolean startsAlone() {
    return startsAlone;
  }

  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException e) {
      LOG.warn("cannot release the lock on the Raft log directory", e);
    }
  }
}
