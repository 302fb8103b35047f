package dev.swarm.manager.raft;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.net.HostPort;
import dev.swarm.manager.raft.PeerConnections.TrafficClass;
import dev.swarm.manager.raft.storage.KeyRing;
import dev.swarm.v1.RaftGrpc;
import dev.swarm.v1.RaftGrpc.RaftFutureStub;
import dev.swarm.v1.RaftMessage;
import dev.swarm.v1.ReadSnapshotRequest;
import dev.swarm.v1.ReadSnapshotResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends Ratis's messages to other managers over gRPC. Ratis's protobuf classes are shaded, so each
 * message is wrapped as bytes.
 */
final class RaftTransport implements RaftServerRpc {
  private static final Logger LOG = LoggerFactory.getLogger(RaftTransport.class);

  private static final Duration VOTE_AGAIN_AFTER = Duration.ofMillis(50);
  private static final int OLDER_ELECTION_TIMEOUT_MILLIS = 500;

  /** gRPC deadlines for votes and heartbeats, and for bulk data. */
  record Deadlines(Duration control, Duration bulk) {}

  private final RaftPeerId self;
  private final String advertised;
  private final InetSocketAddress address;
  private final PeerConnections connections;
  private final Executor callbacks;
  private final Deadlines deadlines;
  private final PendingPreVotes pendingPreVotes = new PendingPreVotes();
  private final LeadershipConfirmations confirmations;
  private final Runnable candidate;
  private final Runnable removed;
  private final KeyRing keys;
  private final CrossingPreVotes preVotes = new CrossingPreVotes();
  private final Map<String, Timestamp> answeredAt = new ConcurrentHashMap<>();
  private final Map<String, Integer> electionTimeouts = new ConcurrentHashMap<>();

  /**
   * Creates a transport.
   *
   * @param candidate runs whenever Ratis requests a vote, which means that this manager knows no
   *     leader
   * @param removed runs when a peer reports that this manager is no longer a voter
   */
  RaftTransport(
      Peer self,
      PeerConnections connections,
      Executor callbacks,
      Deadlines deadlines,
      LeadershipConfirmations confirmations,
      Runnable candidate,
      Runnable removed,
      KeyRing keys) {
    this.self = RaftPeerId.valueOf(self.id());
    this.advertised = self.address();
    HostPort at = HostPort.exact(self.address());
    this.address = InetSocketAddress.createUnresolved(at.host(), at.port());
    this.connections = connections;
    this.callbacks = callbacks;
    this.deadlines = deadlines;
    this.confirmations = confirmations;
    this.candidate = candidate;
    this.removed = removed;
    this.keys = keys;
  }

  CrossingPreVotes preVotes() {
    return preVotes;
  }

  LeadershipConfirmations confirmations() {
    return confirmations;
  }

  Optional<Duration> sinceReply(String peerId) {
    return Optional.ofNullable(answeredAt.get(peerId))
        .map(at -> Duration.ofMillis(at.elapsedTimeMs()));
  }

  /** Returns the longest heartbeat period that keeps the manager from starting an election. */
  long heartbeatMillis(String peerId) {
    int timeout = electionTimeouts.getOrDefault(peerId, 0);
    return (timeout > 0 ? timeout : OLDER_ELECTION_TIMEOUT_MILLIS) / 2;
  }

  HeartbeatStream openHeartbeats() {
    return new HeartbeatStream(deadlines.control());
  }

  CompletableFuture<AppendEntriesReplyProto> heartbeat(
      AppendEntriesRequestProto request, HeartbeatStream stream) {
    String peerId = request.getServerRequest().getReplyId().toStringUtf8();
    RaftMessage message = message(request);
    try {
      Optional<CompletableFuture<RaftMessage>> streamed =
          electionTimeouts.getOrDefault(peerId, 0) > 0
              ? stream.send(connections.to(peerId, TrafficClass.CONTROL), message)
              : Optional.empty();
      return parsed(
          peerId,
          streamed.orElseGet(
              () -> send(peerId, TrafficClass.CONTROL, stub -> stub.heartbeat(message))),
          AppendEntriesReplyProto::parseFrom);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
    ByteString entryKeys;
    try {
      entryKeys = EntryKeys.of(request, keys);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
    return call(
        request.getServerRequest().getReplyId().toStringUtf8(),
        TrafficClass.BULK,
        request,
        (stub, message) -> stub.appendEntries(message.toBuilder().setDataKeys(entryKeys).build()),
        AppendEntriesReplyProto::parseFrom);
  }

  CompletableFuture<InstallSnapshotReplyProto> install(InstallSnapshotRequestProto request) {
    return call(
        request.getServerRequest().getReplyId().toStringUtf8(),
        TrafficClass.CONTROL,
        request,
        RaftFutureStub::installSnapshot,
        InstallSnapshotReplyProto::parseFrom);
  }

  ReadSnapshotResponse readSnapshot(String peerId, ReadSnapshotRequest request) throws IOException {
    return await(send(peerId, TrafficClass.BULK, stub -> stub.readSnapshot(request)));
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    candidate.run();
    Timestamp asked = Timestamp.currentTime();
    RequestVoteReplyProto reply = await(vote(request));
    while (shouldRetryPreVote(request, reply, asked)) {
      pause();
      reply = await(vote(request));
    }
    if (reply.getShouldShutdown()) {
      LOG.info(
          "manager {} reports that this manager was removed from the Raft group",
          reply.getServerReply().getReplyId().toStringUtf8());
      removed.run();
    }
    return reply;
  }

  /**
   * Connects to another manager in advance, so that an election need not wait for the connection.
   */
  void connect(String peerId) {
    if (!peerId.equals(self.toString())) {
      try {
        for (TrafficClass trafficClass : TrafficClass.values()) {
          var _ = connections.to(peerId, trafficClass).getState(true);
        }
      } catch (IOException e) {
        LOG.debug("cannot connect to manager {} yet", peerId, e);
      }
    }
  }

  CompletableFuture<RequestVoteReplyProto> vote(RequestVoteRequestProto request) {
    return pendingPreVotes.ask(request, () -> sendVote(request));
  }

  private CompletableFuture<RequestVoteReplyProto> sendVote(RequestVoteRequestProto request) {
    Runnable ended = preVotes.sending(request);
    return call(
            request.getServerRequest().getReplyId().toStringUtf8(),
            TrafficClass.CONTROL,
            request,
            (stub, message) ->
                stub.withExecutor(callbacks)
                    .requestVote(message.toBuilder().setCandidateAddr(advertised).build()),
            RequestVoteReplyProto::parseFrom)
        .whenComplete((reply, failure) -> ended.run());
  }

  /**
   * Returns whether to retry a rejected pre-vote. A peer that heard from the leader slightly later
   * will grant it shortly, whereas Ratis would retry only after a full election timeout.
   */
  private boolean shouldRetryPreVote(
      RequestVoteRequestProto request, RequestVoteReplyProto reply, Timestamp asked) {
    return request.getPreVote()
        && !reply.getServerReply().getSuccess()
        && !reply.getShouldShutdown()
        && asked.elapsedTimeMs() < deadlines.control().dividedBy(2).toMillis();
  }

  private static void pause() throws IOException {
    try {
      Thread.sleep(VOTE_AGAIN_AFTER);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(
          "interrupted while requesting votes for a Raft leader election");
    }
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return await(
        call(
            request.getServerRequest().getReplyId().toStringUtf8(),
            TrafficClass.CONTROL,
            request,
            RaftFutureStub::startLeaderElection,
            StartLeaderElectionReplyProto::parseFrom));
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return await(append(request));
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return await(install(request));
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    for (RaftPeer peer : peers) {
      if (!peer.getId().equals(self) && peer.getAddress() != null) {
        connections.updateAddress(new Peer(peer.getId().toString(), peer.getAddress()));
      }
    }
  }

  @Override
  public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {
    // The next call reconnects by itself.
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    return address;
  }

  @Override
  public RpcType getRpcType() {
    return new SwarmRpc();
  }

  @Override
  public void start() {
    // The manager's gRPC server does the listening.
  }

  @Override
  public void close() {
    // The connections belong to the log, which closes them after the server.
  }

  private interface Parser<R> {
    R parse(byte[] bytes) throws IOException;
  }

  private <R> CompletableFuture<R> call(
      String peerId,
      TrafficClass trafficClass,
      MessageLite request,
      BiFunction<RaftFutureStub, RaftMessage, ListenableFuture<RaftMessage>> method,
      Parser<R> parser) {
    return parsed(
        peerId, send(peerId, trafficClass, stub -> method.apply(stub, message(request))), parser);
  }

  private static RaftMessage message(MessageLite request) {
    return RaftMessage.newBuilder().setPayload(bytes(request)).build();
  }

  private <R> CompletableFuture<R> parsed(
      String peerId, CompletableFuture<RaftMessage> sent, Parser<R> parser) {
    return sent.whenComplete(
            (message, failure) -> {
              if (failure != null) {
                electionTimeouts.remove(peerId); // it may come back with an older release
              }
            })
        .thenApply(reply -> {
          answeredAt.put(peerId, Timestamp.currentTime());
          electionTimeouts.put(peerId, reply.getElectionTimeoutMillis());
          try {
            return parser.parse(reply.getPayload().toByteArray());
          } catch (IOException e) {
            throw new CompletionException(e);
          }
        });
  }

  private <R> CompletableFuture<R> send(
      String peerId,
      TrafficClass trafficClass,
      Function<RaftFutureStub, ListenableFuture<R>> method) {
    var result = new CompletableFuture<R>();
    try {
      Duration deadline =
          trafficClass == TrafficClass.CONTROL ? deadlines.control() : deadlines.bulk();
      RaftFutureStub stub =
          RaftGrpc.newFutureStub(connections.to(peerId, trafficClass))
              .withExecutor(Runnable::run) // only votes have callbacks that block
              .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
      ListenableFuture<R> reply = method.apply(stub);
      reply.addListener(() -> complete(result, reply), Runnable::run);
    } catch (IOException e) {
      result.completeExceptionally(e);
    }
    return result;
  }

  private static <R> void complete(CompletableFuture<R> result, ListenableFuture<R> reply) {
    switch (reply.state()) {
      case SUCCESS -> result.complete(reply.resultNow());
      case FAILED -> result.completeExceptionally(reply.exceptionNow());
      case CANCELLED, RUNNING -> result.completeExceptionally(new IOException("cancelled"));
    }
  }

  static ByteString bytes(MessageLite message) {
    return UnsafeByteOperations.unsafeWrap(message.toByteArray());
  }

  private static <R> R await(CompletableFuture<R> future) throws IOException {
    try {
      return future.get();
    } catch (InterruptedException e) {
      future.cancel(true);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(
          "interrupted while waiting for another manager's Raft response");
    } catch (ExecutionException e) {
      throw new IOException("a Raft call to another manager failed: " + Reason.of(e), e.getCause());
    }
  }
}
