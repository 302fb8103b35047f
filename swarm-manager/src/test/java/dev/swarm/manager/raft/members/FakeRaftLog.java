package dev.swarm.manager.raft.members;

import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Fake Raft log: the test sets its members and leader, and completes its operations. */
final class FakeRaftLog implements ReplicatedLog {
  /** A recorded operation on the Raft log, such as {@code remove b}, and its result. */
  record RecordedOperation(String what, CompletableFuture<Void> answer) {}

  final List<Peer> peers = new CopyOnWriteArrayList<>();
  final Set<String> unreachable = ConcurrentHashMap.newKeySet();
  final List<RecordedOperation> asked = new ArrayList<>();
  volatile Runnable onPeers = () -> {};
  private volatile String leader = "";
  private volatile boolean self;
  private volatile long term = 1;

  void leader(String id, boolean isSelf) {
    leader = id;
    self = isSelf;
  }

  void term(long now) {
    term = now;
  }

  void leaderless() {
    leader("", false);
  }

  private CompletionStage<Void> ask(String what) {
    RecordedOperation request = new RecordedOperation(what, new CompletableFuture<>());
    asked.add(request);
    return request.answer();
  }

  CompletableFuture<Void> open(String what) {
    List<RecordedOperation> open = asked.stream().filter(one -> !one.answer().isDone()).toList();
    if (open.size() != 1 || !open.getFirst().what().equals(what)) {
      throw new AssertionError("asked of the log: " + open);
    }
    return open.getFirst().answer();
  }

  void assertOpen(String what) {
    var _ = open(what);
  }

  @Override
  public Leadership leadership() {
    return new Leadership(leader, term, self);
  }

  @Override
  public List<Peer> peers() {
    onPeers.run();
    return List.copyOf(peers);
  }

  @Override
  public boolean reachable(String peerId) {
    return peers.stream().anyMatch(peer -> peer.id().equals(peerId))
        && !unreachable.contains(peerId);
  }

  @Override
  public CompletionStage<Void> addPeer(Peer peer) {
    return ask("add " + peer.id() + " at " + peer.address());
  }

  @Override
  public CompletionStage<Void> removePeer(String peerId) {
    return ask("remove " + peerId);
  }

  @Override
  public CompletionStage<Void> transferLeadership(String peerId) {
    return ask("transfer to " + (peerId.isEmpty() ? "anyone" : peerId));
  }

  @Override
  public void start(StateMachine machine) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Void> propose(byte[] entry) {
    return ask("propose");
  }

  @Override
  public CompletionStage<Void> confirm() {
    return ask("confirm");
  }

  @Override
  public void close() {}
}
