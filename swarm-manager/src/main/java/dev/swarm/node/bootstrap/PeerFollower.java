package dev.swarm.node.bootstrap;

import dev.swarm.core.bootstrap.PeerCensus;
import dev.swarm.core.bootstrap.PeerCensus.Finding;
import dev.swarm.core.bootstrap.PeerReplacement;
import dev.swarm.core.bootstrap.Question;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.HostPort;
import dev.swarm.v1.BootstrapAnswer;
import dev.swarm.v1.BootstrapMember;
import dev.swarm.worker.api.SwarmException;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member in touch with the listed peers when they change their addresses or lose their
 * disks. It sends nothing while the node is connected and the managers are complete.
 */
final class PeerFollower {
  private static final Logger LOG = LoggerFactory.getLogger(PeerFollower.class);

  /** About 4 s, in which a swarm that has a quorum elects a leader. */
  private static final int ROUNDS_TO_CONFIRM = 4;

  /** Whether the node stays a member, or why it must join again. */
  enum Outcome {
    STAYS,
    REMOVED,
    SWARM_ENDED
  }

  private final Bootstrap options;
  private final BootstrapElectionStore memory;
  private final BootstrapNodeOperations node;
  private final Executor blocking;
  private final RandomGenerator random;
  private final SecretMismatches mismatches = new SecretMismatches();
  private Finding finding = Finding.NONE;
  private long rounds;
  private volatile Optional<String> warning = Optional.empty();
  private CompletableFuture<?> move = CompletableFuture.completedFuture(null);
  private volatile Optional<Boolean> askedAsManager = Optional.empty();
  private boolean wasConnected;
  private boolean mayLackAddress = true;

  PeerFollower(
      Bootstrap options,
      BootstrapElectionStore memory,
      BootstrapNodeOperations node,
      Executor blocking,
      RandomGenerator random) {
    this.options = options;
    this.memory = memory;
    this.node = node;
    this.blocking = blocking;
    this.random = random;
  }

  Outcome step() throws IOException {
    BootstrapMember self = node.self().orElse(null);
    if (self == null) {
      return Outcome.STAYS;
    }
    if (self.hasGeneration()) {
      memory.setManagedGeneration(self.getGeneration());
    }
    boolean manages = !self.getManagerAddress().isEmpty();
    // An election is no reason for all workers to ask.
    boolean connected = node.isConnected();
    boolean asks =
        mayLackAddress
            || !hasAskedAs(manages)
            || finding != Finding.NONE
            || (!connected && !wasConnected)
            || node.lacksManagers(options.peers().size());
    wasConnected = connected;
    if (!asks) {
      return Outcome.STAYS;
    }
    Map<HostPort, BootstrapAnswer> answers =
        PeerAnswers.ask(
            options,
            BootstrapCodec.of(new Question.Look()).toBuilder()
                .setNodeId(self.getNodeId())
                .setClusterId(self.getClusterId())
                .setMachine(memory.machine())
                .setNonce(random.nextLong())
                .build(),
            mismatches,
            blocking);
    if (hasSwarmEnded(answers.values())) {
      return Outcome.SWARM_ENDED;
    }
    List<BootstrapMember> members =
        answers.values().stream()
            .map(BootstrapAnswer::getMember)
            .filter(member -> member.getClusterId().equals(self.getClusterId()))
            .toList();
    boolean restored =
        members.stream().anyMatch(member -> member.getGeneration() > memory.managedGeneration());
    if (options.isEmbedded() && members.stream().anyMatch(BootstrapMember::getAskerRemoved)) {
      // A former manager's Raft log may be newer than the backup.
      return manages && restored ? Outcome.SWARM_ENDED : Outcome.REMOVED;
    }
    if (options.isEmbedded() && restored && !manages) {
      memory.setCandidate(true); // a restore demotes all managers
    }
    askedAsManager = Optional.of(manages);
    members.stream()
        .filter(member -> !member.getReadmissionToken().isEmpty())
        .findFirst()
        .ifPresent(
            leader -> node.readmit(leader.getManagerAddress(), leader.getReadmissionToken()));
    node.follow(
        members.stream()
            .filter(
                member ->
                    !member.getManagerAddress().isEmpty()
                        && !member.getNodeId().equals(self.getNodeId()))
            .toList());
    mayLackAddress = node.hasLostAddress();
    if (mayLackAddress && move.isDone()) {
      String listed = PeerAnswers.ownAddress(answers, memory.machine());
      // The move waits for a leader, which needs the next steps.
      move = CompletableFuture.runAsync(() -> moveTo(listed), blocking);
    }
    Set<NodeId> candidates = ids(members.stream().filter(BootstrapMember::getCandidate));
    if (!candidates.isEmpty()) {
      node.replace(new PeerReplacement(options.peers().size(), ids(members.stream()), candidates));
    }
    return Outcome.STAYS;
  }

  private boolean hasSwarmEnded(Collection<BootstrapAnswer> answers) {
    // The node is described again, because it may have found a leader while it waited for answers.
    Finding now =
        node.self()
            .map(self -> PeerCensus.decide(self, node.voters(), options.peers().size(), answers))
            .orElse(Finding.NONE);
    rounds = now == finding ? rounds + 1 : 1;
    finding = now;
    if (now != Finding.NONE && rounds < ROUNDS_TO_CONFIRM) {
      return false;
    }
    if (options.isEmbedded() && now.endsSwarm()) {
      LOG.warn(
          "this node's swarm has no leader, and {}: stopping the tasks and joining the peers as a"
              + " new node",
          now == Finding.SUPERSEDED
              ? "most bootstrap peers are in another swarm"
              : "too many of its managers have lost their disks");
      return true;
    }
    Optional<String> next = warningFor(now);
    if (!next.equals(warning)) {
      warning = next;
      next.ifPresent(LOG::warn);
    }
    return false;
  }

  private static Optional<String> warningFor(Finding finding) {
    return switch (finding) {
      case NONE -> Optional.empty();
      case SPLIT, SUPERSEDED ->
          Optional.of(
              "most bootstrap peers are in another swarm, so this node's tasks may run twice: to"
                  + " stop the tasks and join the peers, run 'swarm leave --force' and 'swarm join'"
                  + " on this node");
      case QUORUM_LOST ->
          Optional.of(
              "this swarm cannot elect a leader, because too many bootstrap peers have lost their"
                  + " disks: run 'swarm init --force-new-cluster' on the manager that 'swarm"
                  + " health' names, or restore a backup");
    };
  }

  /** Describes a split or a lost quorum that needs an operator. Thread-safe. */
  Optional<String> warning() {
    return warning;
  }

  /** Forgets the findings about a swarm that the node has left. */
  void reset() {
    askedAsManager = Optional.empty();
    finding = Finding.NONE;
    warning = Optional.empty();
  }

  /**
   * Whether this member has asked the peers in this role, by which a listed peer also reaches
   * itself.
   */
  boolean hasAskedAs(boolean manager) {
    return askedAsManager.equals(Optional.of(manager));
  }

  private void moveTo(String listed) {
    try {
      node.moveTo(listed);
    } catch (SwarmException e) {
      LOG.warn("the move to this node's new address is incomplete: {}", e.getMessage());
    }
  }

  private static Set<NodeId> ids(Stream<BootstrapMember> members) {
    return members.map(member -> new NodeId(member.getNodeId())).collect(Collectors.toSet());
  }
}
