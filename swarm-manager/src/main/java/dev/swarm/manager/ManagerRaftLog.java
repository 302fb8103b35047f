package dev.swarm.manager;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.report.health.LogPosition;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.ImageWriter;
import dev.swarm.host.SystemClock;
import dev.swarm.host.grpc.LineageFiles;
import dev.swarm.host.grpc.LineageSender;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.raft.MemoryLog;
import dev.swarm.manager.raft.RaftOptions;
import dev.swarm.manager.raft.RatisLog;
import dev.swarm.manager.raft.members.LevelFile;
import dev.swarm.manager.raft.members.ManagerJoin;
import dev.swarm.manager.raft.storage.DataKeys;
import dev.swarm.manager.raft.storage.DataKeysFile;
import dev.swarm.manager.raft.storage.KeyRing;
import dev.swarm.manager.raft.storage.UnlockKey;
import dev.swarm.manager.rpc.tls.ManagerChannels;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Opens and owns a manager's Raft log, in memory or on disk, and its connections to other managers.
 */
final class ManagerRaftLog implements AutoCloseable {
  static final String KEYS = "log-keys";
  static final String LEVEL = "feature-level";
  private static final long LOOPS_QUIET_MILLIS = 0;
  private static final long LOOPS_CLOSE_MILLIS_MAX = 2000;

  private final ReplicatedLog log;
  private final Optional<DiskLog> shared;

  private record DiskLog(
      RatisLog log,
      DataKeysFile file,
      ManagerChannels channels,
      EventLoopGroup loops,
      ManagerJoin join,
      MovedManagers moved,
      Path level) {}

  private ManagerRaftLog(ReplicatedLog log, Optional<DiskLog> shared) {
    this.log = log;
    this.shared = shared;
  }

  static ManagerRaftLog open(ManagerOptions options, SecureRandom random, Executor lookups)
      throws IOException {
    String self = options.identity().current().nodeId();
    Peer peer = new Peer(self, options.advertise().toString());
    if (options.directory().isEmpty()) {
      return new ManagerRaftLog(new MemoryLog(peer, Runnable::run), Optional.empty());
    }
    EventLoopGroup loops = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
    try {
      DiskLog diskLog = open(options, options.directory().get(), peer, random, lookups, loops);
      return new ManagerRaftLog(diskLog.log(), Optional.of(diskLog));
    } catch (IOException | RuntimeException e) {
      close(loops);
      throw e;
    }
  }

  private static DiskLog open(
      ManagerOptions options,
      Path directory,
      Peer self,
      SecureRandom random,
      Executor lookups,
      EventLoopGroup loops)
      throws IOException {
    // Votes and heartbeats get their own thread: on a busy CPU, encrypting large messages can
    // occupy the other one for longer than an election timeout.
    ManagerChannels control =
        new ManagerChannels(options.identity(), loops.next(), Runnable::run, Optional.of(lookups));
    ManagerChannels channels =
        new ManagerChannels(options.identity(), loops.next(), Runnable::run, Optional.of(lookups));
    Files.createDirectories(directory);
    LevelFile.requireKnown(directory.resolve(LEVEL));
    String clusterId = options.identity().current().clusterId();
    Path entries = entries(directory);
    MovedManagers moved = new MovedManagers();
    LineageFiles lineage = new LineageFiles(directory);
    ManagerJoin join =
        new ManagerJoin(
            self,
            () -> moved.before(options.managers().get()),
            to -> channels.open(moved.addressOf(to), new LineageSender(lineage::read)),
            new SystemClock());
    if (options.comesBack() && join.wasRemoved()) {
      if (Files.exists(lineage.replaced())) {
        throw new ReplacedLogException();
      }
      RatisLog.delete(entries);
    }
    boolean exists = RatisLog.exists(entries, clusterId);
    if (!exists && options.forceNewCluster()) {
      throw new IOException(
          "this manager has no Raft log: use another manager, or restore a backup");
    }
    DataKeysFile file = new DataKeysFile(directory.resolve(KEYS), random);
    KeyRing keys =
        new KeyRing(keys(options, directory, file, exists, join, random), file::update, random);
    if (!exists && options.restored().isPresent()) {
      Snapshot state = options.restored().get();
      RatisLog.begin(entries, keys.sealer(), out -> ImageWriter.write(state, out));
    }
    RatisLog log =
        new RatisLog(
            RaftOptions.of(entries, clusterId, self, start(options, exists)),
            keys,
            to -> control.open(moved.addressOf(to), to.id()),
            to -> channels.open(moved.addressOf(to), to.id()));
    return new DiskLog(log, file, channels, loops, join, moved, directory.resolve(LEVEL));
  }

  static Path entries(Path directory) {
    return directory.resolve("raft");
  }

  private static RaftOptions.Start start(ManagerOptions options, boolean exists) {
    if (exists) {
      return options.forceNewCluster()
          ? RaftOptions.Start.FORCE_NEW_CLUSTER
          : RaftOptions.Start.RESTART;
    }
    if (options.restored().isPresent()) {
      return RaftOptions.Start.RESTORED;
    }
    return options.founding().isPresent() ? RaftOptions.Start.NEW_CLUSTER : RaftOptions.Start.JOIN;
  }

  private static DataKeys keys(
      ManagerOptions options,
      Path directory,
      DataKeysFile file,
      boolean exists,
      ManagerJoin join,
      SecureRandom random)
      throws IOException {
    boolean begins = options.founding().isPresent() || options.restored().isPresent();
    // Keys without a log are fetched again, so that a voter cannot start with an empty log.
    boolean joins = !exists && !begins && !options.managers().get().isEmpty();
    if (file.exists() && !joins) {
      DataKeys loaded = file.load(options.unlock());
      if (options.unlock().isPresent() && !file.isEncrypted()) {
        // A certificate renewal encrypted the node's key while this manager was lagging.
        file.store(loaded, options.unlock());
      }
      if (exists || begins) {
        return loaded;
      }
    }
    if (!exists && !begins && !joins) {
      throw new IOException(
          "cannot start the manager: no Raft log of cluster "
              + options.identity().current().clusterId()
              + " in "
              + directory
              + ", no new cluster to initialize, and no known manager to join");
    }
    DataKeys keys;
    if (begins) {
      keys = DataKeys.create(random);
    } else {
      keys = exists ? join.prepare().keys() : join.begin();
    }
    file.store(keys, options.unlock().or(() -> initialUnlockKey(options)));
    return keys;
  }

  /** The unlock key of the cluster that is being created or restored, if it uses autolock. */
  private static Optional<UnlockKey> initialUnlockKey(ManagerOptions options) {
    return options
        .founding()
        .map(ClusterBootstrap::cluster)
        .or(() -> options.restored().flatMap(Snapshot::cluster))
        .flatMap(UnlockKey::of);
  }

  /** Returns whether the voter is now dialed at another address than before. */
  boolean relocate(Peer found) {
    DiskLog own = shared.orElseThrow();
    boolean changed =
        log.peers().stream()
            .anyMatch(listed ->
                listed.id().equals(found.id()) && own.moved().record(listed, found.address()));
    if (changed) {
      own.log().redial(found.id());
    }
    return changed;
  }

  ReplicatedLog log() {
    return log;
  }

  Optional<RatisLog> onDisk() {
    return shared.map(DiskLog::log);
  }

  /** Returns the Raft gRPC service; empty for an in-memory log. */
  Optional<BindableService> service() {
    return shared.map(own -> own.log().service());
  }

  /** Opens a connection to another manager; the caller shuts it down. */
  ManagedChannel dial(Peer to) {
    DiskLog own = shared.orElseThrow();
    return own.channels().open(own.moved().addressOf(to), to.id());
  }

  /** Like {@link #dial(Peer)}, for exec and volume data. */
  ManagedChannel dialBulk(Peer to) {
    DiskLog own = shared.orElseThrow();
    return own.channels().openBulk(own.moved().addressOf(to), to.id());
  }

  /**
   * Returns the file that records the data format version of the Raft log; empty for an in-memory
   * log.
   */
  Optional<Path> levelFile() {
    return shared.map(DiskLog::level);
  }

  /** Returns whether this manager can become the leader without any other manager. */
  boolean isOnlyVoter() {
    return shared.map(own -> own.log().isOnlyVoter()).orElse(true);
  }

  boolean isShared() {
    return shared.isPresent();
  }

  /** Returns the secret Raft log encryption keys, which a joining manager needs. */
  ByteString keys() {
    return ByteString.copyFrom(shared.orElseThrow().log().keys().all().encode());
  }

  /** See {@link ManagerJoin#keepMembership}. Only for a log that {@link #isShared}. */
  void keepMembership(Function<Peer, CompletionStage<Void>> asLeader, Runnable entered)
      throws IOException {
    DiskLog own = shared.orElseThrow();
    own.join().keepMembership(own.log(), asLeader, entered);
  }

  /** Reports the address of each candidate that does not answer where this manager dials it. */
  void onUnreachableCandidate(Consumer<Peer> listener) {
    Consumer<Peer> filter =
        candidate -> {
          if (!log.reachable(candidate.id())) {
            listener.accept(candidate);
          }
        };
    shared.ifPresent(own -> own.log().onCandidate(filter));
  }

  Optional<LogPosition> position() {
    return shared.flatMap(own -> own.log().position());
  }

  /** Returns the end of this log, and those of the candidates that ask for this manager's vote. */
  List<LogPosition> knownPositions() {
    return Stream.concat(
            position().stream(), shared.stream().flatMap(own -> own.log().candidates().stream()))
        .toList();
  }

  /** Completes when the log stops; exceptionally if it failed. */
  CompletionStage<Void> ended() {
    return shared
        .<CompletionStage<Void>>map(own -> own.log().ended())
        .orElseGet(CompletableFuture::new);
  }

  /**
   * Re-encrypts the Raft log's encryption keys with a new unlock key, and calls {@code sealing} to
   * do the same for the manager's other secrets.
   */
  void reencrypt(Optional<UnlockKey> key, ManagerOptions.Sealing sealing) throws IOException {
    if (shared.isPresent()) {
      shared.get().file().prepare(key);
      sealing.seal(key);
      shared.get().file().finish();
    }
  }

  @Override
  public void close() {
    shared.ifPresentOrElse(
        own -> {
          own.log().stop();
          close(own.loops());
        },
        log::close);
  }

  private static void close(EventLoopGroup loops) {
    var _ =
        loops.shutdownGracefully(LOOPS_QUIET_MILLIS, LOOPS_CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }
}
