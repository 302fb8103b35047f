package dev.swarm.node.bootstrap;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.orchestration.bootstrap.FormerManagers;
import dev.swarm.core.orchestration.bootstrap.PeerCensus;
import dev.swarm.core.orchestration.bootstrap.PeerCensus.Finding;
import dev.swarm.core.orchestration.bootstrap.PeerReplacement;
import dev.swarm.core.orchestration.bootstrap.PeerSurvey;
import dev.swarm.core.orchestration.bootstrap.Question;
import dev.swarm.host.wording.JavaWording;
import dev.swarm.v1.BootstrapAnswer;
import dev.swarm.v1.BootstrapMember;
import dev.swarm.v1.BootstrapQuestion;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.lifecycle.address.NodeAddresses;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
 * disks. A daemon sends nothing while it is connected and the managers are complete. Among embedded
 * copies, the leader and the listed workers keep asking, because the list can change.
 */
final class PeerFollower {
  private static final Logger LOG = LoggerFactory.getLogger(PeerFollower.class);

  /** About 4 s, in which a swarm that has a quorum elects a leader. */
  static final int ROUNDS_TO_CONFIRM = 4;

  /** About 10 s. No manager asks an unlisted worker, which so learns that its swarm has halted. */
  private static final int STEPS_BETWEEN_WORKER_ROUNDS = 8;

  /** Limits how many names a member asks beyond its own list. */
  private static final int OTHER_NAMES_MAX = 32;

  /** Whether the node stays a member, or why it must join again. */
  enum Outcome {
    STAYS,
    REMOVED,
    /** A manager of the same swarm has stopped its tasks to keep the swarm's state. */
    MANAGER_HALTED,
    SWARM_RESTORED,
    /** A forced new cluster has removed this manager. */
    FORCED_OUT,
    /** {@link #finding} has the reason. */
    SWARM_ENDED
  }

  private final Bootstrap options;
  private final PeerDirectory directory;
  private final BootstrapElectionStore memory;
  private final BootstrapNodeOperations node;
  private final Executor blocking;
  private final RandomGenerator random;
  private final SecretMismatches mismatches = new SecretMismatches();
  private final CopyReadiness readiness;
  private final SurveyPace pace = new SurveyPace();
  private Finding finding = Finding.NONE;
  private long rounds;
  private long roundsForcedOut;
  private long steps;
  private boolean sawLeader;
  private volatile Optional<String> warning = Optional.empty();
  private CompletableFuture<?> move = CompletableFuture.completedFuture(null);
  private volatile Optional<Boolean> askedAsManager = Optional.empty();
  private boolean wasConnected;
  private boolean mayLackAddress = true;

  PeerFollower(
      Bootstrap options,
      PeerDirectory directory,
      BootstrapElectionStore memory,
      BootstrapNodeOperations node,
      Executor blocking,
      RandomGenerator random) {
    this.options = options;
    this.directory = directory;
    this.memory = memory;
    this.node = node;
    this.blocking = blocking;
    this.random = random;
    readiness = new CopyReadiness(options, NodeAddresses.hostname());
  }

  Outcome step() throws IOException {
    steps++;
    sawLeader = false;
    BootstrapMember self = self().orElse(null);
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
            || node.lacksManagers(options.managers())
            || (options.isEmbedded() && followsList(self, manages));
    wasConnected = connected;
    // Also without a question, because this member's answers report the addresses.
    PeerDirectory.Round round = directory.nextRound(node.address());
    if (!asks) {
      return Outcome.STAYS;
    }
    return askPeers(
        self.toBuilder().addAllAddresses(directory.reported()).build(), round, connected);
  }

  private Outcome askPeers(BootstrapMember self, PeerDirectory.Round round, boolean connected)
      throws IOException {
    boolean manages = !self.getManagerAddress().isEmpty();
    BootstrapQuestion question =
        BootstrapCodec.of(new Question.Look()).toBuilder()
            .setNodeId(self.getNodeId())
            .setClusterId(self.getClusterId())
            .setMachine(memory.machine())
            .setKeepsState(memory.keepsState())
            .addAllPeers(self.getPeersList())
            .addAllAddresses(self.getAddressesList())
            .setQuarantinedEpochMillis(
                options.isEmbedded() ? node.quarantinedAt().toEpochMilli() : 0)
            .setNonce(random.nextLong())
            .build();
    Map<HostPort, BootstrapAnswer> answers =
        ask(
            round.peers(),
            self.getLeads()
                ? question.toBuilder().setInvitation(node.joinInfo()).build()
                : question);
    directory.recordAnswers(answers, memory.machine());
    pace.record(round, answers, self.getClusterId());
    Map<String, BootstrapMember> byName = ownMembers(self, answers);
    if (isForcedOut(self, byName.values())) {
      return Outcome.FORCED_OUT;
    }
    if (hasSwarmEnded(answers.values(), Math.max(options.copies(), round.count(answers)))) {
      return manages && isRestored(byName.values()) ? Outcome.SWARM_RESTORED : Outcome.SWARM_ENDED;
    }
    List<BootstrapMember> answering = List.copyOf(byName.values());
    if (options.isEmbedded()) {
      askOtherNames(self, round, question, byName);
    }
    Collection<BootstrapMember> members = byName.values();
    sawLeader = self.getHasLeader() || members.stream().anyMatch(BootstrapMember::getHasLeader);
    boolean restored = isRestored(members);
    if (options.isEmbedded() && members.stream().anyMatch(BootstrapMember::getAskerRemoved)) {
      // A former manager's Raft log may be newer than the backup.
      return manages && restored ? Outcome.SWARM_RESTORED : Outcome.REMOVED;
    }
    if (options.isEmbedded() && restored && !manages) {
      memory.setCandidate(true); // a restore demotes all managers
    }
    PeerSurvey survey = new PeerSurvey(self, byName);
    if (!manages && survey.isListedAgain()) {
      memory.setCandidate(true);
    }
    readiness.update(survey, connected, isAsked(), node.voters());
    askedAsManager = Optional.of(manages);
    members.stream()
        .filter(member -> !member.getReadmissionToken().isEmpty())
        .findFirst()
        .ifPresent(
            leader -> node.readmit(leader.getManagerAddress(), leader.getReadmissionToken()));
    node.follow(
        members.stream()
            .filter(member ->
                !member.getManagerAddress().isEmpty()
                    && !member.getNodeId().equals(self.getNodeId()))
            .toList());
    mayLackAddress = node.hasLostAddress();
    if (mayLackAddress && move.isDone()) {
      String listed = PeerAnswers.ownAddress(options, answers, memory.machine());
      // The move waits for a leader, which needs the next steps.
      move = CompletableFuture.runAsync(() -> moveTo(listed), blocking);
    }
    if (options.isEmbedded() && hasHaltedManager(self, answers.values())) {
      return Outcome.MANAGER_HALTED;
    }
    if (self.getLeads()) {
      succeedFormerSwarms(self);
      if (node.changeVoters(survey)) {
        return Outcome.STAYS;
      }
    }
    // A copy behind a shared name is a peer only if one of the seats leads to it.
    List<BootstrapMember> peers = options.isEmbedded() ? survey.listedMembers() : answering;
    Set<NodeId> candidates =
        ids(peers.stream().filter(member -> member.getCandidate() && !survey.hasSeat(member)));
    if (!candidates.isEmpty()) {
      node.replace(new PeerReplacement(options.managers(), ids(peers.stream()), candidates));
    }
    return Outcome.STAYS;
  }

  /**
   * Whether this manager must give way to a forced new cluster. It rather waits for that cluster's
   * leader to make it a worker, which keeps its node, unless the former managers have a leader too.
   */
  private boolean isForcedOut(BootstrapMember self, Collection<BootstrapMember> members) {
    List<BootstrapMember> forced =
        members.stream().filter(member -> FormerManagers.isReplacedBy(self, member)).toList();
    boolean lacksLeader =
        !forced.isEmpty() && forced.stream().noneMatch(BootstrapMember::getLeaderFollowsList);
    roundsForcedOut = lacksLeader ? roundsForcedOut + 1 : 0;
    boolean isSplit = !forced.isEmpty() && self.getLeaderFollowsList();
    return isSplit || roundsForcedOut >= ROUNDS_TO_CONFIRM;
  }

  private boolean isRestored(Collection<BootstrapMember> members) {
    return members.stream().anyMatch(member -> member.getGeneration() > memory.managedGeneration());
  }

  private boolean hasHaltedManager(BootstrapMember self, Collection<BootstrapAnswer> answers) {
    // Two halted managers must not wait for each other.
    return !memory.keepsState()
        && answers.stream()
            .filter(answer -> answer.getMember().getClusterId().equals(self.getClusterId()))
            .anyMatch(BootstrapAnswer::getKeepsState);
  }

  /** A database may have seen higher fencing tokens from the swarm that a member has given up. */
  private void succeedFormerSwarms(BootstrapMember self) throws IOException {
    for (BootstrapQuestion call : memory.callers().questions()) {
      if (call.getClusterId().equals(self.getClusterId()) && call.getQuarantinedEpochMillis() > 0) {
        node.succeedSwarm(Instant.ofEpochMilli(call.getQuarantinedEpochMillis()));
      }
    }
  }

  private Optional<BootstrapMember> self() {
    return node.self().map(self -> self.toBuilder().addAllPeers(options.reportedPeers()).build());
  }

  /** An invitation from another swarm's leader can be the only sign of a split. */
  private boolean followsList(BootstrapMember self, boolean manages) {
    if (!readiness.hasSettled()) {
      return true;
    }
    if (self.getLeads()) {
      return memory.keepsState() || isAskedByOthers() || pace.nextStepAsks();
    }
    if (manages) {
      return PeerCensus.isOutranked(self, memory.callers().withInvitations(List.of()))
          || memory.callers().questions().stream().anyMatch(BootstrapQuestion::getKeepsState);
    }
    // The leader asks every copy behind a shared name, so that is no sign of a promotion.
    return (isAsked() && !options.hasCopies())
        || (memory.isCandidate() && readiness.mustVote())
        || steps % STEPS_BETWEEN_WORKER_ROUNDS == 0;
  }

  private boolean isAskedByOthers() {
    return memory.callers().questions().stream()
        .anyMatch(call -> !call.getMachine().equals(memory.machine()));
  }

  private boolean isAsked() {
    return !memory.callers().questions().isEmpty();
  }

  private Map<HostPort, BootstrapAnswer> ask(
      Collection<HostPort> peers, BootstrapQuestion question) {
    return PeerAnswers.ask(options, peers, question, mismatches, blocking);
  }

  /** Adds the members that only other lists or the seats name, as while the list changes. */
  private void askOtherNames(
      BootstrapMember self,
      PeerDirectory.Round round,
      BootstrapQuestion question,
      Map<String, BootstrapMember> byName) {
    Set<String> asked = new HashSet<>(self.getPeersList());
    round.peers().forEach(peer -> asked.add(peer.toString()));
    int most = asked.size() + OTHER_NAMES_MAX;
    List<String> ofCallers =
        memory.callers().questions().stream()
            .filter(call -> self.getLeads() && call.getClusterId().equals(self.getClusterId()))
            .flatMap(call ->
                Stream.concat(call.getPeersList().stream(), call.getAddressesList().stream()))
            .toList();
    while (true) {
      Stream<String> reported =
          Stream.concat(Stream.of(self), byName.values().stream())
              .flatMap(PeerSurvey::namesKnownTo);
      List<String> next =
          Stream.concat(reported, ofCallers.stream())
              .distinct()
              .filter(name -> !asked.contains(name))
              .limit(most - asked.size())
              .toList();
      if (next.isEmpty()) {
        return;
      }
      asked.addAll(next);
      byName.putAll(ownMembers(self, ask(Bootstrap.parseAll(next.stream()), question)));
    }
  }

  private static Map<String, BootstrapMember> ownMembers(
      BootstrapMember self, Map<HostPort, BootstrapAnswer> answers) {
    Map<String, BootstrapMember> byName = new LinkedHashMap<>();
    answers.forEach((name, answer) -> {
      BootstrapMember member = answer.getMember();
      // A former manager has the swarm's ID, but what it reports is from another Raft log.
      if (member.getClusterId().equals(self.getClusterId())
          && !FormerManagers.isReplacedBy(member, self)) {
        byName.put(name.toString(), member);
      }
    });
    return byName;
  }

  private Finding census(BootstrapMember self, Collection<BootstrapAnswer> answers, int listed) {
    return PeerCensus.isOutranked(self, memory.callers().withInvitations(answers))
        ? Finding.OUTRANKED
        : PeerCensus.decide(self, node.voters(), listed, answers);
  }

  private boolean hasSwarmEnded(Collection<BootstrapAnswer> answers, int listed) {
    // The node is described again, because it may have found a leader while it waited for answers.
    Finding now = self().map(self -> census(self, answers, listed)).orElse(Finding.NONE);
    rounds = now == finding ? rounds + 1 : 1;
    finding = now;
    readiness.setOutranked(now == Finding.OUTRANKED);
    if (now != Finding.NONE && rounds < ROUNDS_TO_CONFIRM) {
      return false;
    }
    if (options.isEmbedded() && now.endsSwarm()) {
      return true;
    }
    Optional<String> next = warningFor(now);
    if (!next.equals(warning)) {
      warning = next;
      next.map(JavaWording::of).ifPresent(LOG::warn);
    }
    return false;
  }

  private static Optional<String> warningFor(Finding finding) {
    return switch (finding) {
      case NONE, OUTRANKED -> Optional.empty();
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

  Finding finding() {
    return finding;
  }

  /** Whether the last step has asked the peers, and found that the swarm has a leader. */
  boolean sawLeader() {
    return sawLeader;
  }

  CopyReadiness readiness() {
    return readiness;
  }

  /** Forgets the findings about a swarm that the node has left. */
  void reset() {
    askedAsManager = Optional.empty();
    readiness.reset();
    roundsForcedOut = 0;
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
