package dev.swarm.core.orchestration.bootstrap;

import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BootstrapMember;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The leader's next step towards voters that match the copies' peer list. It changes one voter at a
 * time. While the lists differ, it only gives an absent voter's seat to its successor.
 */
public final class VoterChange {
  private static final int FAULT_TOLERANT_VOTERS = 3;

  private record Step(String description, List<Change> changes) {}

  private final PeerSurvey survey;
  private final Voters voters;
  private final Predicate<NodeId> reachable;
  private final Snapshot state;
  private final Instant now;

  /** The nodes whose desired role is manager, with the leader last. */
  private final List<Node> managers;

  private VoterChange(
      PeerSurvey survey, Voters voters, Predicate<NodeId> reachable, Snapshot state, Instant now) {
    this.survey = survey;
    this.voters = voters;
    this.reachable = reachable;
    this.state = state;
    this.now = now;
    managers =
        state.nodes().stream()
            .filter(VoterChange::staysManager)
            .sorted(
                Comparator.comparing((Node node) -> node.id().value().equals(survey.selfId()))
                    .thenComparing(Node::id))
            .toList();
  }

  /** Replies with a description of the step, if there is one. */
  public static Decision<Optional<String>> decide(
      PeerSurvey survey, Voters voters, Predicate<NodeId> reachable) {
    return (draft, context) -> {
      Optional<Step> step = new VoterChange(survey, voters, reachable, draft, context.now()).next();
      return Verdict.accept(
          step.map(Step::changes).orElse(List.of()), snapshot -> step.map(Step::description));
    };
  }

  private Optional<Step> next() {
    Optional<Step> record = recordSeat();
    if (record.isPresent() || state.nodes().stream().anyMatch(this::isChangingRole)) {
      return record;
    }
    if (state.holdsStill()) {
      return promote(); // a restore leaves one manager
    }
    // An absent voter goes first, and one that answers last, so the quorum is never at more risk.
    return handOverSeat()
        .or(() -> canSpareAnAbsentVoter() ? demote(this::isGone) : Optional.empty())
        .or(this::promote)
        .or(() -> areListedPeersVoters() ? demote(node -> !isAbsent(node)) : Optional.empty())
        .or(this::releaseSeat);
  }

  private Optional<Step> recordSeat() {
    for (BootstrapMember member : survey.members().toList()) {
      Node manager = nodeOf(member).filter(VoterChange::staysManager).orElse(null);
      if (manager != null) {
        String present = Seats.nameOf(manager);
        String name = survey.seatFor(member, present).orElse(present);
        if (!name.equals(present)) {
          return Optional.of(
              step("recording that manager %s is a bootstrap peer", Seats.with(manager, name)));
        }
      }
    }
    return Optional.empty();
  }

  /** A promoted node that has stopped may never vote, so nothing waits for it. */
  private boolean isChangingRole(Node node) {
    return staysManager(node)
        ? !voters.votes(node.id()) && node.isReady()
        : node.role() == NodeRole.MANAGER;
  }

  private Optional<Step> handOverSeat() {
    for (BootstrapMember member : candidates().toList()) {
      Node successor = nodeOf(member).orElseThrow();
      for (Node former : managers) {
        if (survey.succeeds(member, former.id().value(), Seats.nameOf(former))
            && isGone(former)
            && voters.canDoWithout(former.id())) {
          return Optional.of(
              new Step(
                  "demoting node %s, because node %s replaces it as a bootstrap peer"
                      .formatted(former.id(), successor.id()),
                  PeerReplacement.replace(former, successor)));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Step> promote() {
    return candidates()
        .filter(survey::isDue)
        .filter(member -> survey.hasSeat(member) || !mayHaveFormerNode(member))
        .flatMap(member -> {
          Node worker = nodeOf(member).orElseThrow();
          return survey.seatFor(member, Seats.nameOf(worker)).stream()
              .flatMap(name -> withRole(Seats.with(worker, name), NodeRole.MANAGER).stream());
        })
        .findFirst()
        .map(node -> step("promoting node %s to manager, because it is a bootstrap peer", node));
  }

  /** Only a worker replaces its former node, so that must come before the promotion. */
  private boolean mayHaveFormerNode(BootstrapMember member) {
    String hostname = nodeOf(member).orElseThrow().hostname();
    boolean full = managers.size() >= survey.agreedList().map(Set::size).orElse(0);
    return managers.stream()
        .anyMatch(manager ->
            Seats.nameOf(manager).isEmpty()
                ? isAbsent(manager) && (full || manager.hostname().equals(hostname))
                : survey.leadsTo(Seats.nameOf(manager), member.getNodeId()));
  }

  private Optional<Step> demote(Predicate<Node> condition) {
    return managers.stream()
        .filter(this::isFormerPeer)
        .filter(condition)
        .flatMap(node -> withRole(Seats.with(node, ""), NodeRole.WORKER).stream())
        .findFirst()
        .map(node -> step("demoting node %s, because it is no longer a bootstrap peer", node));
  }

  /** While a listed peer is missing, the third voter stays, because it may only be restarting. */
  private boolean canSpareAnAbsentVoter() {
    return managers.size() > FAULT_TOLERANT_VOTERS || survey.isComplete();
  }

  /** Leaves out the peers that an operator has demoted. */
  private boolean areListedPeersVoters() {
    return survey.isComplete()
        && candidates().noneMatch(survey::isDue)
        && managers.stream()
            .filter(node -> !Seats.nameOf(node).isEmpty() && !isFormerPeer(node))
            .allMatch(node -> reachable.test(node.id()));
  }

  /** Without this, the list would undo an operator's later promotion of the worker. */
  private Optional<Step> releaseSeat() {
    return state.nodes().stream()
        .filter(node -> !staysManager(node) && isFormerPeer(node))
        .min(Comparator.comparing(Node::id))
        .map(node -> step("worker %s is no longer a bootstrap peer", Seats.with(node, "")));
  }

  private Optional<Node> withRole(Node node, NodeRole role) {
    NodeSpec.Builder spec = node.spec().toBuilder().setDesiredRole(role);
    spec.getAnnotationsBuilder().removeLabels(Copies.REPLACED_BY);
    return NodeControl.refusalOfRoleChange(node, spec.build(), voters, state).isEmpty()
        ? Optional.of(node.withSpec(spec.build()))
        : Optional.empty();
  }

  private Stream<BootstrapMember> candidates() {
    return survey
        .members()
        .filter(survey::isCandidate)
        .filter(member ->
            nodeOf(member).filter(node -> node.isReady() && !staysManager(node)).isPresent());
  }

  private boolean isFormerPeer(Node node) {
    return survey.isFormerPeer(node.id().value(), Seats.nameOf(node));
  }

  private boolean isAbsent(Node manager) {
    return !reachable.test(manager.id()) && !survey.answers(manager.id().value());
  }

  private boolean isGone(Node manager) {
    return isAbsent(manager)
        && (manager.isDown() || manager.isOnBreak())
        && PeerReplacement.isGone(manager, now);
  }

  private Optional<Node> nodeOf(BootstrapMember member) {
    return state.nodes().find(new NodeId(member.getNodeId()));
  }

  private static boolean staysManager(Node node) {
    return node.spec().getDesiredRole() == NodeRole.MANAGER;
  }

  private static Step step(String description, Node changed) {
    return new Step(description.formatted(changed.id()), List.of(new Change.PutNode(changed)));
  }
}
