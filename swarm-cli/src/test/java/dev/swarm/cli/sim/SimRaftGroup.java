package dev.swarm.cli.sim;

import dev.swarm.core.base.io.ReplicatedLog.NotLeaderException;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.ImageWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Simulates Raft elections, commits and membership changes over the managers' log copies. It
 * computes votes directly from all copies instead of exchanging messages.
 */
final class SimRaftGroup {
  /** How long a joining manager may take to catch up. */
  private static final Duration CATCHES_UP_WITHIN = Duration.ofSeconds(5);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Simulation simulation;
  private final SimRandom simRandom;
  private final List<SimRaftStorage.Entry> committed = new ArrayList<>();
  private final List<SimReplicatedLog> members = new ArrayList<>();
  private final Set<Integer> voters = new TreeSet<>();
  private byte[] origin = new byte[0];
  private int leader = -1;
  private int entering = -1;
  private long term;
  private boolean electing;
  private int avoided = -1;

  SimRaftGroup(Simulation simulation, SimRandom simRandom) {
    this.simulation = simulation;
    this.simRandom = simRandom;
  }

  SimReplicatedLog join(int manager) {
    SimReplicatedLog member = new SimReplicatedLog(simulation, this, manager, simRandom.split());
    members.add(member);
    voters.add(manager);
    return member;
  }

  /** Gives all members, which must be stopped, an empty log that follows this state. */
  void restartFrom(Snapshot state) {
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    try {
      ImageWriter.write(state, image);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    origin = image.toByteArray();
    committed.clear();
    term++;
    members.forEach(SimReplicatedLog::forget);
  }

  /** Returns the serialized state before the first entry; empty unless the swarm was restored. */
  byte[] origin() {
    return origin;
  }

  List<Peer> peers() {
    return members.stream()
        .filter(m -> votes(m.manager()))
        .map(m -> new Peer(m.id(), Simulation.address(m.manager())))
        .toList();
  }

  boolean votes(int manager) {
    return voters.contains(manager);
  }

  /** Returns whether the leader replicates entries to {@code manager}. */
  boolean follows(int manager) {
    return votes(manager) || manager == entering;
  }

  long term() {
    return term;
  }

  String leaderId() {
    return leader < 0 ? "" : members.get(leader).id();
  }

  boolean leads(int manager) {
    return leader == manager;
  }

  Optional<SimReplicatedLog> leaderOf(int manager) {
    return leader >= 0 && members.get(leader).isAlive() && reaches(leader, manager)
        ? Optional.of(members.get(leader))
        : Optional.empty();
  }

  boolean reachesLeader(int manager) {
    return leader >= 0 && members.get(leader).isAlive() && reaches(manager, leader);
  }

  void resigned(int manager) {
    if (leader == manager) {
      leader = -1;
      electIfNeeded();
    }
  }

  int size() {
    return committed.size();
  }

  /** Returns the committed entry at the 0-based {@code index}. */
  byte[] entry(int index) {
    return committed.get(index).bytes();
  }

  private boolean reaches(int from, int to) {
    return from == to || !simulation.network().isCut(new SimNetwork.DirectedLink(from, to));
  }

  private boolean reachesBothWays(SimReplicatedLog one, SimReplicatedLog other) {
    return one.isAlive()
        && other.isAlive()
        && reaches(one.manager(), other.manager())
        && reaches(other.manager(), one.manager());
  }

  boolean isConnected(SimReplicatedLog member, String peerId) {
    return members.stream()
        .anyMatch(peer -> peer.id().equals(peerId) && reachesBothWays(member, peer));
  }

  private List<SimReplicatedLog> voting() {
    return members.stream().filter(m -> votes(m.manager())).toList();
  }

  private static boolean isMajority(long count, int of) {
    return count * 2 > of;
  }

  private boolean hasLeaderWithQuorum() {
    if (leader < 0 || !votes(leader)) {
      return false;
    }
    SimReplicatedLog leading = members.get(leader);
    return isMajority(
        voting().stream().filter(m -> reachesBothWays(leading, m)).count(), voters.size());
  }

  boolean confirms(int manager, long asked) {
    return leader == manager && term == asked && hasLeaderWithQuorum();
  }

  void electIfNeeded() {
    if (hasLeaderWithQuorum()) {
      return;
    }
    if (leader >= 0) {
      members.get(leader).scheduleStepDown();
    }
    if (!electing) {
      electing = true;
      simulation.time().after(simRandom.millis(300, 2000), this::vote);
    }
  }

  private void vote() {
    electing = false;
    if (hasLeaderWithQuorum()) {
      return;
    }
    catchUpForTransfer();
    List<SimReplicatedLog> able = voting().stream().filter(this::canWin).toList();
    if (able.isEmpty()) {
      electIfNeeded();
      return;
    }
    List<SimReplicatedLog> wanted = able.stream().filter(m -> m.manager() != avoided).toList();
    SimReplicatedLog elected = simRandom.of(wanted.isEmpty() ? able : wanted);
    avoided = -1;
    term++;
    leader = elected.manager();
    simulation.note("m" + leader + " is elected in term " + term);
    elected.begin(term);
    replicateToAll();
  }

  /** As in Ratis, a leader that transfers leadership first sends its successor all entries. */
  private void catchUpForTransfer() {
    List<SimReplicatedLog> able = voting().stream().filter(this::canWin).toList();
    if (able.size() == 1 && able.getFirst().manager() == avoided) {
      SimReplicatedLog former = able.getFirst();
      voting().stream()
          .filter(member -> reachesBothWays(former, member))
          .forEach(member -> member.replicateFrom(former));
    }
  }

  private boolean canWin(SimReplicatedLog candidate) {
    long votes =
        voting().stream()
            .filter(m -> reachesBothWays(candidate, m))
            .filter(m -> m.copy().isNoNewerThan(candidate.copy()))
            .count();
    return isMajority(votes, voters.size());
  }

  void replicateToAll() {
    members.forEach(SimReplicatedLog::follow);
  }

  void acknowledged() {
    if (leader < 0) {
      return;
    }
    SimReplicatedLog leading = members.get(leader);
    int common = majorityIndex(voting());
    if (common <= committed.size() || leading.copy().get(common - 1).term() != term) {
      return;
    }
    if (!committed.isEmpty() && leading.copy().get(committed.size() - 1) != committed.getLast()) {
      simulation.reportViolation("the log has lost what was committed");
      return;
    }
    while (committed.size() < common) {
      committed.add(leading.copy().get(committed.size()));
    }
    leading.advanceCommitIndex(common);
    replicateToAll();
  }

  private int majorityIndex(List<SimReplicatedLog> those) {
    List<Integer> reached = those.stream().map(m -> m.acknowledged(term)).sorted().toList();
    return reached.isEmpty() ? 0 : reached.get((reached.size() - 1) / 2);
  }

  /** Deposes the leader, if any. Its pending entries may or may not be committed. */
  void depose() {
    if (leader >= 0) {
      members.get(leader).scheduleStepDown();
      leader = -1;
    }
    electIfNeeded();
  }

  CompletionStage<Void> transfer(int from) {
    if (leader != from) {
      return CompletableFuture.failedFuture(new NotLeaderException(leaderId()));
    }
    if (voting().stream().noneMatch(m -> m.isAlive() && m.manager() != from)) {
      return CompletableFuture.failedFuture(new IOException("there is no other to lead"));
    }
    avoided = from;
    depose();
    return CompletableFuture.completedFuture(null);
  }

  /** Adds or removes a voter. The change may take effect even if the reply is a failure. */
  CompletionStage<Void> change(int from, int manager, boolean in) {
    CompletableFuture<Void> reply = new CompletableFuture<>();
    if (leader != from) {
      reply.completeExceptionally(new NotLeaderException(leaderId()));
      return reply;
    }
    if (in) {
      entering = manager;
      members.get(manager).follow();
    }
    Change change = new Change(reply, term, manager, in);
    long until = simulation.time().nanoTime() + CATCHES_UP_WITHIN.toNanos();
    simulation.time().after(simRandom.millis(5, 600), () -> change(change, until));
    return reply;
  }

  private record Change(CompletableFuture<Void> reply, long term, int manager, boolean in) {}

  private void change(Change change, long untilNanos) {
    boolean leads = term == change.term && hasLeaderWithQuorum();
    if (leads && !isSafe(change) && simulation.time().nanoTime() < untilNanos) {
      simulation.time().after(POLL_INTERVAL, () -> change(change, untilNanos));
      return;
    }
    entering = change.in && entering == change.manager ? -1 : entering;
    if (!leads || !isSafe(change)) {
      change.reply.completeExceptionally(new IOException("the members could not be changed"));
      return;
    }
    simulation.note("m" + change.manager + (change.in ? " votes" : " votes no more"));
    if (change.in) {
      voters.add(change.manager);
    } else {
      voters.remove(change.manager);
    }
    if (simulation.has(Feature.UNKNOWN_OUTCOMES)
        && simulation.faultsAreOn()
        && simRandom.oneIn(5)) {
      change.reply.completeExceptionally(new IOException("the log did not answer in time"));
    } else {
      change.reply.complete(null);
    }
    if (!votes(leader)) {
      depose();
    }
    acknowledged();
  }

  /** Returns whether a majority of the new voters, and any added one, has all committed entries. */
  private boolean isSafe(Change change) {
    List<SimReplicatedLog> then =
        members.stream()
            .filter(m -> m.manager() == change.manager ? change.in : votes(m.manager()))
            .toList();
    boolean isThere =
        !change.in || members.get(change.manager).acknowledged(term) >= committed.size();
    return !then.isEmpty() && isThere && majorityIndex(then) >= committed.size();
  }

  /** Returns the leader's view of the voters, for validating requests. */
  Voters asVoters() {
    return new Voters() {
      @Override
      public boolean couldVote(Node node) {
        return true;
      }

      @Override
      public boolean votes(NodeId node) {
        return peers().stream().anyMatch(peer -> peer.id().equals(node.value()));
      }

      @Override
      public boolean canDoWithout(NodeId node) {
        List<SimReplicatedLog> left =
            voting().stream().filter(m -> !m.id().equals(node.value())).toList();
        return left.stream().filter(SimReplicatedLog::isAlive).count() > left.size() / 2;
      }
    };
  }
}
