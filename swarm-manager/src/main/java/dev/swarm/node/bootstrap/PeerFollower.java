package dev.swarm.node.bootstrap;

import dev.swarm.core.bootstrap.PeerReplacement;
import dev.swarm.core.bootstrap.Question;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.HostPort;
import dev.swarm.v1.BootstrapAnswer;
import dev.swarm.v1.BootstrapMember;
import dev.swarm.worker.api.SwarmException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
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

  private final Bootstrap options;
  private final BootstrapElectionStore memory;
  private final BootstrapNodeOperations node;
  private final Executor blocking;
  private CompletableFuture<?> move = CompletableFuture.completedFuture(null);
  private volatile boolean hasAsked;
  private boolean wasConnected;
  private boolean mayLackAddress = true;

  PeerFollower(
      Bootstrap options,
      BootstrapElectionStore memory,
      BootstrapNodeOperations node,
      Executor blocking) {
    this.options = options;
    this.memory = memory;
    this.node = node;
    this.blocking = blocking;
  }

  /** Returns false if the swarm has removed this node, and it must join again. */
  boolean step() throws IOException {
    // An election is no reason for all workers to ask.
    boolean connected = node.isConnected();
    boolean asks =
        mayLackAddress
            || (!connected && !wasConnected)
            || node.lacksManagers(options.peers().size());
    wasConnected = connected;
    BootstrapMember self = node.self().orElse(null);
    if (!asks || self == null) {
      return true;
    }
    Map<HostPort, BootstrapAnswer> answers =
        PeerAnswers.ask(
            options,
            BootstrapCodec.of(new Question.Look()).toBuilder().setNodeId(self.getNodeId()).build(),
            blocking);
    hasAsked = true;
    List<BootstrapMember> members =
        answers.values().stream()
            .map(BootstrapAnswer::getMember)
            .filter(member -> member.getClusterId().equals(self.getClusterId()))
            .toList();
    if (options.isEmbedded() && members.stream().anyMatch(BootstrapMember::getAskerRemoved)) {
      return false;
    }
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
    return true;
  }

  /** Whether the peers were asked since the start, by which a listed peer also reaches itself. */
  boolean hasAsked() {
    return hasAsked;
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
