package dev.swarm.core.orchestration.bootstrap;

import dev.swarm.core.control.node.Voters;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.SeatLabel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Demotes the former node of a listed peer that has lost its disk, so that the peer can become a
 * manager again.
 *
 * @param listed the number of listed peers
 * @param answering the nodes that the listed names lead to now
 * @param candidates those of them that have never been managers
 */
public record PeerReplacement(int listed, Set<NodeId> answering, Set<NodeId> candidates) {
  /** Outlasts a restart of a second copy under the same name. */
  private static final Duration GONE_AFTER = Duration.ofSeconds(30);

  /**
   * A rolling deploy without volumes waits this long for each peer. A mistake costs little, because
   * an application's copy joins again by itself.
   */
  private static final Duration COPY_GONE_AFTER = Duration.ofSeconds(5);

  /** Replies with the demoted node, if any. */
  public Decision<Optional<Node>> decide(Voters voters, Predicate<NodeId> reachable) {
    return (draft, context) -> {
      List<Node> managers =
          draft.nodes().stream()
              .filter(PeerReplacement::hasDesiredManagerRole)
              .sorted(Comparator.comparing(Node::id))
              .toList();
      List<Node> absent =
          managers.stream()
              .filter(node -> (node.isDown() || node.isOnBreak()) && !answering.contains(node.id()))
              .filter(node -> !reachable.test(node.id()) && voters.canDoWithout(node.id()))
              .toList();
      for (Node peer :
          candidates.stream().sorted().flatMap(id -> draft.nodes().find(id).stream()).toList()) {
        Optional<Node> former =
            absent.stream()
                .filter(node -> isFormerNode(node, peer, managers, context.now()))
                .findFirst();
        if (former.isPresent()
            && peer.isReady()
            && !hasDesiredManagerRole(peer)
            && !draft.holdsStill()) {
          return Verdict.accept(replace(former.get(), peer), snapshot -> former);
        }
      }
      return Verdict.accept(List.of(), snapshot -> Optional.empty());
    };
  }

  private boolean isFormerNode(Node absent, Node peer, List<Node> managers, Instant now) {
    // Several copies on one machine share its name and address.
    List<Node> sameHostname =
        managers.stream().filter(node -> node.hostname().equals(peer.hostname())).toList();
    if (sameHostname.equals(List.of(absent))) {
      return peer.address().equals(absent.address()) || isGone(absent, now);
    }
    // If every name leads to another node, the absent manager can only be a peer's former node.
    boolean unlisted = answering.size() == listed && managers.size() == listed;
    return unlisted && sameHostname.size() != 1 && isGone(absent, now);
  }

  private static boolean hasDesiredManagerRole(Node node) {
    return node.spec().getDesiredRole() == NodeRole.MANAGER;
  }

  static boolean isGone(Node node, Instant now) {
    Instant since = node.status().since();
    return Copies.isCopy(node)
        ? !now.isBefore(since.plus(COPY_GONE_AFTER))
        : node.isDown() && !now.isBefore(since.plus(GONE_AFTER));
  }

  /** The peer inherits the seat, and the labels that constraints may need. */
  static List<Change> replace(Node former, Node peer) {
    NodeSpec.Builder demoted = former.spec().toBuilder().setDesiredRole(NodeRole.WORKER);
    demoted.getAnnotationsBuilder().putLabels(Copies.REPLACED_BY, peer.id().value());
    NodeSpec.Builder replacement = peer.spec().toBuilder();
    replacement
        .getAnnotationsBuilder()
        .putAllLabels(former.spec().getAnnotations().getLabelsMap())
        .putAllLabels(peer.spec().getAnnotations().getLabelsMap());
    if (!Seats.nameOf(former).isEmpty()) {
      demoted.getAnnotationsBuilder().putLabels(SeatLabel.KEY, "");
      replacement.getAnnotationsBuilder().putLabels(SeatLabel.KEY, Seats.nameOf(former));
    }
    return List.of(
        new Change.PutNode(former.withSpec(demoted.build())),
        new Change.PutNode(peer.withSpec(replacement.build())));
  }
}
