package dev.swarm.manager.raft;

import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.base.io.StateMachine;
import dev.swarm.host.IoFutures;
import dev.swarm.host.Timeouts;
import dev.swarm.manager.raft.snapshot.SnapshotKeeper;
import dev.swarm.manager.raft.snapshot.Snapshots;
import dev.swarm.manager.raft.storage.KeyRing;
import dev.swarm.manager.raft.storage.Sealer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the manager's state machine to Ratis. Ratis calls it from several threads, sometimes under
 * its locks, so the work is handed to the {@link ApplyLoop}. Only that thread decrypts and applies
 * entries, announces leadership and captures snapshots.
 */
final class RatisStateMachineAdapter extends BaseStateMachine implements SnapshotKeeper.Outcome {
  /** Associated data for log entries, so that other ciphertext under the same key is rejected. */
  static final byte[] ENTRY = "swarm log entry 1".getBytes(StandardCharsets.US_ASCII);

  private static final int SNAPSHOT_WAIT_SECONDS = 2;

  /** Receives a replica's failures, shutdown and leader changes, on any thread. Must not block. */
  interface Listener {
    /**
     * Called when the disk, decryption or the state machine fails. The replica must stop
     * acknowledging entries.
     */
    void failed(Throwable cause);

    /** Returns whether {@link #failed} was called. */
    boolean stopped();

    /**
     * Called when Ratis stops the replica because it was closed, was removed, or failed.
     *
     * @param votes whether the replica's last known voter list includes it
     */
    void ended(boolean votes);

    void leads(Leadership leadership);

    /** Called when the voter list at {@code index} has been saved. */
    void votersSaved(long index, RaftConfigurationProto voters);
  }

  private final String self;
  private final StateMachine machine;
  private final KeyRing keys;
  private final ApplyLoop loop;
  private final Snapshots snapshots;
  private final SnapshotKeeper keeper;
  private final RetainedEntries retained;
  private final Consumer<Peer> learn;
  private final Listener listener;
  private final CatchUpTracker catchUpTracker;
  private final CompletableFuture<Void> closedWithIdleWriter = new CompletableFuture<>();
  private volatile CompletableFuture<Long> lastPurge = CompletableFuture.completedFuture(-1L);

  /**
   * The newest Raft snapshot that was written or loaded. Ratis treats its entries as applied, so a
   * fetched snapshot must be loaded first.
   */
  private volatile Optional<SnapshotInfo> inEffect = Optional.empty();

  private volatile Optional<GuardedRatisStorage> storage = Optional.empty();

  // Accessed only by Ratis's applying thread.
  private long votersTerm;

  // Accessed only by the apply loop.
  private long lostTerm = -1;
  private Leadership known = RaftLogStatusTracker.NO_LEADER;

  /**
   * @param learn receives the leader's address, as a joining manager knows no voters yet
   */
  RatisStateMachineAdapter(
      String self,
      StateMachine machine,
      KeyRing keys,
      ApplyLoop loop,
      Snapshots snapshots,
      SnapshotKeeper keeper,
      RetainedEntries retained,
      Consumer<Peer> learn,
      Listener listener,
      CatchUpTracker catchUpTracker) {
    this.self = self;
    this.machine = machine;
    this.keys = keys;
    this.loop = loop;
    this.snapshots = snapshots;
    this.keeper = keeper;
    this.retained = retained;
    this.learn = learn;
    this.listener = listener;
    this.catchUpTracker = catchUpTracker;
    var _ = catchUpTracker.reached().thenRun(() -> loop.execute(machine::current));
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    getLifeCycle().startAndTransition(this::restoreLatest, IOException.class);
    GuardedRatisStorage guarded = new GuardedRatisStorage(storage, listener::failed);
    guarded.installIn(division());
    this.storage = Optional.of(guarded);
  }

  /** Loads a snapshot that was just fetched into the state machine. */
  @Override
  public void reinitialize() throws IOException {
    getLifeCycle().startAndTransition(this::restoreLatest, IOException.class);
  }

  @Override
  public void pause() {
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  private void restoreLatest() throws IOException {
    Optional<Snapshots.Stored> latest = snapshots.latest();
    if (latest.isEmpty()) {
      return;
    }
    try {
      loop.call(() -> restore(latest.get()));
      inEffect = latest.map(RatisStateMachineAdapter::describe);
    } catch (IOException e) {
      listener.failed(e);
      throw e;
    }
  }

  private void restore(Snapshots.Stored stored) throws IOException {
    try (InputStream in = snapshots.open(stored)) {
      machine.restore(in);
    }
    keys.applied(snapshots.keyId(stored), stored.index());
    keeper.restored(stored.term(), stored.index());
    setLastAppliedTermIndex(end(stored));
    catchUpTracker.applied(stored.term(), stored.index());
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    return inEffect.orElse(null);
  }

  private static SnapshotInfo describe(Snapshots.Stored stored) {
    var file = new FileInfo(stored.file(), null);
    return new SingleFileSnapshotInfo(file, stored.term(), stored.index());
  }

  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstAvailable) {
    RaftPeerProto leader = role.getFollowerInfo().getLeaderInfo().getId();
    if (!leader.getAddress().isEmpty()) {
      // A manager that is being added knows no voters yet.
      learn.accept(new Peer(leader.getId().toStringUtf8(), leader.getAddress()));
    }
    String leaderId = info().getLeaderId().toString();
    return keeper
        .fetch(leaderId, getLastAppliedTermIndex().getIndex(), this)
        .thenApply(fetched -> fetched.map(RatisStateMachineAdapter::end).orElse(null));
  }

  private static TermIndex end(Snapshots.Stored stored) {
    return TermIndex.valueOf(stored.term(), stored.index());
  }

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) {
    return TransactionContext.newBuilder()
        .setStateMachine(this)
        .setClientRequest(request)
        .setStateMachineContext(request.getMessage())
        .build();
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction)
      throws StateMachineException {
    if (transaction.getStateMachineContext() instanceof ProposedEntryMessage proposedEntryMessage) {
      // Ratis calls this in log order. An entry that a rotation overtook would revive the old key.
      if (!keys.isProposalKey(
          Sealer.keyId(proposedEntryMessage.getContent().asReadOnlyByteBuffer()))) {
        throw new StateMachineException(
            "the Raft log's key has just changed: try again", /* leaderShouldStepDown= */ false);
      }
      proposedEntryMessage.markAppended();
    }
    return transaction;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    Optional<byte[]> proposed =
        transaction.getStateMachineContext() instanceof ProposedEntryMessage own
            ? Optional.of(own.plaintext())
            : Optional.empty();
    var done = new CompletableFuture<Message>();
    loop.submit(entry.getSerializedSize(), () -> apply(entry, proposed, done));
    return done;
  }

  /**
   * @param proposed the entry's plaintext, if this replica proposed the entry
   */
  private void apply(
      LogEntryProto entry, Optional<byte[]> proposed, CompletableFuture<Message> done) {
    if (listener.stopped()) {
      done.completeExceptionally(new IOException("the Raft log has stopped"));
      return;
    }
    long term = entry.getTerm();
    long index = entry.getIndex();
    ByteString encrypted = entry.getStateMachineLogEntry().getLogData();
    try {
      byte[] plain =
          proposed.isPresent()
              ? proposed.get()
              : keys.sealer().open(encrypted.toByteArray(), ENTRY, "log entry " + index);
      keys.applied(EntryKeys.id(entry), index);
      machine.committed(plain);
      setLastAppliedTermIndex(TermIndex.valueOf(term, index));
      catchUpTracker.applied(term, index);
      retained.applied(index, encrypted.size(), keeper.bytesBetweenSnapshots());
      keeper.applied(term, index, encrypted.size(), machine, this);
      done.complete(Message.EMPTY);
    } catch (IOException | RuntimeException | Error e) {
      // The entry is committed but not applied here, so continuing would diverge.
      listener.failed(e);
      done.completeExceptionally(new CompletionException(e));
    }
  }

  /**
   * Records Ratis's own entries, such as voter changes, as applied, so that they count toward
   * catching up with the leader.
   */
  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    if (!catchUpTracker.isReached()) {
      loop.execute(() -> catchUpTracker.applied(term, index));
    }
  }

  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto voters) {
    storage.ifPresent(files -> files.saveVoters(term, index, voters));
    listener.votersSaved(index, voters);
    votersTerm = term;
    loop.execute(() -> {
      if (!known.self()) {
        announce(known); // the leader's address or this replica's voter status may have changed
      }
    });
  }

  /** Called right after the first entry of this leader's term was queued to be applied. */
  @Override
  public void notifyLeaderReady() {
    long term = votersTerm;
    loop.execute(() -> {
      if (term > lostTerm) {
        announce(new Leadership(self, term, true));
      }
    });
  }

  /** Called on loss of leadership, before the Raft term advances. */
  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    long term = info().getCurrentTerm();
    loop.execute(() -> {
      lostTerm = Math.max(lostTerm, term);
      announce(new Leadership("", term, false));
    });
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    if (!leader.toString().equals(self)) {
      long term = info().getCurrentTerm();
      loop.execute(() -> announce(new Leadership(leader.toString(), term, false)));
    }
  }

  /** Announces that there is no leader, because this replica is requesting votes. Thread-safe. */
  void leaderless() {
    loop.execute(() -> {
      if (!known.self() && !known.leaderId().isEmpty()) {
        announce(new Leadership("", known.term(), false));
      }
    });
  }

  private void announce(Leadership leadership) {
    known = leadership;
    if (!listener.stopped() || !leadership.self()) {
      listener.leads(leadership);
      machine.leadership(leadership);
    }
  }

  private DivisionInfo info() {
    return division().getInfo();
  }

  private RaftServer.Division division() {
    try {
      return getServer().join().getDivision(getGroupId());
    } catch (IOException e) {
      throw new IllegalStateException(
          "the state machine was called before the Raft replica was initialized", e);
    }
  }

  @Override
  public void covered(Snapshots.Stored stored) {
    inEffect = Optional.of(describe(stored));
    lastPurge = division().getRaftLog().purge(Math.min(stored.index(), retained.lastDispensable()));
  }

  /** See {@link RatisLog#retireKeys}. */
  void retireKeys(Runnable commitEntry) throws IOException {
    RatisSegments segments = new RatisSegments(division());
    long closed = segments.closeOpenSegment();
    CompletableFuture<Snapshots.Stored> written = keeper.requestAfter(closed);
    // An entry starts no snapshot while another snapshot is being written.
    do {
      commitEntry.run();
    } while (!isDoneSoon(written));
    long covered = written.join().index();
    snapshots.deleteBefore(covered);
    var _ = IoFutures.await(lastPurge);
    keys.dropUnusedFrom(Math.min(segments.deleteUpTo(closed), covered));
  }

  private static boolean isDoneSoon(CompletableFuture<?> work) throws IOException {
    return IoFutures.await(
        Timeouts.completeAfter(
            work.thenApply(_ -> true), false, SNAPSHOT_WAIT_SECONDS, TimeUnit.SECONDS));
  }

  @Override
  public void failed(Throwable cause) {
    listener.failed(cause);
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    listener.failed(cause);
  }

  /**
   * Completes when Ratis closes this state machine, which it does just before closing the log. Does
   * not complete if Ratis still has entries to write or segments to delete at that time.
   */
  CompletableFuture<Void> closedWithIdleWriter() {
    return closedWithIdleWriter;
  }

  @Override
  public void close() {
    listener.ended(
        division().getRaftConf().getCurrentPeers().stream()
            .anyMatch(peer -> peer.getId().toString().equals(self)));
    RaftLog log = division().getRaftLog();
    if (lastPurge.isDone() && log.getFlushIndex() == log.getNextIndex() - 1) {
      closedWithIdleWriter.complete(null);
    }
  }
}
