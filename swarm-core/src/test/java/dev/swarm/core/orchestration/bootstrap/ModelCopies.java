package dev.swarm.core.orchestration.bootstrap;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.RoleDecisions;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.v1.BootstrapMember;
import docker.swarmkit.v1.NodeRole;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Copies with peer lists, and a Raft group that follows their roles. A copy's name is a letter. */
final class ModelCopies implements Voters {
  private final ClusterFixture cluster = new ClusterFixture();
  private final Map<String, NodeId> disks = new TreeMap<>();

  /** The list of each running copy. An empty one is not reported, as by version 0.3.0. */
  private final Map<String, List<String>> running = new TreeMap<>();

  private final Set<NodeId> voters = new TreeSet<>();
  private final Set<NodeId> candidates = new HashSet<>();
  private int nodes;

  /** Starts with the listed peers as managers that have no seats yet. */
  ModelCopies(List<String> list) {
    this(list, list);
  }

  /** Starts with these copies as managers. The list may be the seats of a shared name. */
  ModelCopies(List<String> managers, List<String> list) {
    for (String name : managers) {
      start(name, list);
      setRole(name, NodeRole.MANAGER);
      finishRoleChanges();
    }
  }

  void start(String name, List<String> list) {
    running.put(name, list);
    cluster.state(disks.computeIfAbsent(name, _ -> join()), Node.State.READY);
  }

  private NodeId join() {
    nodes++;
    Node node = cluster.node(cluster.node("node" + nodes));
    var description = node.description().toBuilder().setFeatureLevel(FeatureLevel.known());
    description.getEngineBuilder().addPlugins(Copies.PLUGIN);
    cluster.apply(new Change.PutNode(node.withDescription(description.build())));
    candidates.add(node.id());
    return node.id();
  }

  void stop(String name) {
    if (running.remove(name) != null) {
      cluster.state(id(name), Node.State.DISCONNECTED);
    }
  }

  void wipe(String name) {
    disks.remove(name);
  }

  /** Acts as an operator. */
  void setRole(String name, NodeRole role) {
    Node node = cluster.node(id(name));
    cluster.apply(
        new Change.PutNode(node.withSpec(node.spec().toBuilder().setDesiredRole(role).build())));
  }

  /** Lets two seconds pass, in which the leader takes a step and each copy asks its peers. */
  void step() {
    cluster.advanceTime(Duration.ofSeconds(2));
    if (!canDoWithoutAll(Set.of())) {
      return;
    }
    Set<NodeId> before = changing();
    var _ = cluster.accept(VoterChange.decide(survey(leader()), this, this::isUp));
    assertTrue(changing().size() <= Math.max(1, before.size()), "one voter changes at a time");
    running.keySet().stream()
        .filter(name -> !manages(name) && survey(name).isListedAgain())
        .forEach(name -> candidates.add(id(name)));
  }

  void finishRoleChanges() {
    for (NodeId id : changing()) {
      NodeRole role = cluster.node(id).spec().getDesiredRole();
      var _ = cluster.accept(RoleDecisions.record(id, role));
      if (role == NodeRole.MANAGER) {
        voters.add(id);
        candidates.remove(id);
      } else {
        voters.remove(id);
      }
    }
  }

  void settle() {
    for (int i = 0; i < 20; i++) {
      step();
      finishRoleChanges();
    }
  }

  boolean isReady(String name) {
    PeerSurvey survey = survey(name);
    NodeId id = id(name);
    boolean awaitsVote =
        survey.isCandidate(member(name)) && survey.answers(id.value()) && !survey.defersPromotion();
    return !awaitsVote
        && !changing().contains(id)
        && !survey.isDemotionDue()
        && !survey.isPromotionDue();
  }

  /** Returns the names of the voters, or the node ID of one whose disk is lost. */
  Set<String> voters() {
    Map<NodeId, String> names = new HashMap<>();
    disks.forEach((name, id) -> names.put(id, name));
    return voters.stream()
        .map(id -> names.getOrDefault(id, id.value()))
        .collect(Collectors.toSet());
  }

  Set<String> running() {
    return Set.copyOf(running.keySet());
  }

  private Set<NodeId> changing() {
    return cluster.snapshot().nodes().stream()
        .filter(RoleDecisions::differs)
        .map(Node::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Asks the copy's own list, and then the names that the answers report. */
  private PeerSurvey survey(String asker) {
    BootstrapMember self = member(asker);
    Set<String> unasked = new HashSet<>(running.keySet());
    Map<String, BootstrapMember> byName = new HashMap<>();
    Stream<String> callers =
        self.getLeads() ? running.keySet().stream().flatMap(this::namesReportedBy) : Stream.empty();
    Queue<String> names = new ArrayDeque<>();
    Stream.concat(PeerSurvey.namesKnownTo(self), callers).forEach(names::add);
    while (!names.isEmpty() && !unasked.isEmpty()) {
      String name = names.remove();
      if (unasked.remove(name)) {
        BootstrapMember answer = member(name);
        byName.put(name, answer);
        PeerSurvey.namesKnownTo(answer).forEach(names::add);
      }
    }
    return new PeerSurvey(self, byName);
  }

  private Stream<String> namesReportedBy(String name) {
    return Stream.concat(peersOf(name).stream(), addressesOf(name).stream());
  }

  private List<String> peersOf(String name) {
    return Objects.requireNonNull(running.get(name));
  }

  /** A copy's letter is also its address. */
  private Set<String> addressesOf(String name) {
    return SharedName.hasSeats(peersOf(name)) ? running.keySet() : Set.of();
  }

  private BootstrapMember member(String name) {
    NodeId id = id(name);
    var member =
        BootstrapMember.newBuilder()
            .setNodeId(id.value())
            .setCandidate(candidates.contains(id))
            .addAllPeers(peersOf(name))
            .addAllAddresses(addressesOf(name));
    if (manages(name)) {
      member
          .setManagerAddress(name)
          .addAllSeats(Seats.of(cluster.snapshot(), this))
          .setLeaderFollowsList(true)
          .setLeads(name.equals(leader()));
    }
    return member.build();
  }

  private String leader() {
    return running.keySet().stream().filter(this::manages).findFirst().orElseThrow();
  }

  private boolean manages(String name) {
    return voters.contains(id(name));
  }

  private NodeId id(String name) {
    return Objects.requireNonNull(disks.get(name));
  }

  private boolean isUp(NodeId id) {
    return running.keySet().stream().anyMatch(name -> id(name).equals(id));
  }

  @Override
  public boolean couldVote(Node node) {
    return true;
  }

  @Override
  public boolean votes(NodeId node) {
    return voters.contains(node);
  }

  @Override
  public boolean canDoWithout(NodeId node) {
    return canDoWithoutAll(Set.of(node));
  }

  @Override
  public boolean canDoWithoutAll(Set<NodeId> leaving) {
    List<NodeId> left = voters.stream().filter(id -> !leaving.contains(id)).toList();
    return left.stream().filter(this::isUp).count() > left.size() / 2;
  }
}
