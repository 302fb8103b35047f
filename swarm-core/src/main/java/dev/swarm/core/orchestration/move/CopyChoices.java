package dev.swarm.core.orchestration.move;

import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.data.volume.UniqueWrites;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.NodeChoice;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists the choices that a client offers for {@code volume move} and {@code volume resolve}. The
 * first choice is the default, and those that the leader would refuse come last.
 */
public final class CopyChoices {
  private static final Comparator<NodeChoice> ACCEPTED_FIRST =
      Comparator.comparing(NodeChoice::getRefused);

  private CopyChoices() {}

  /** Returns the other nodes, in the order in which a drain would try them. */
  public static List<NodeChoice> destinations(
      Snapshot snapshot, String name, NodeId source, Instant now) {
    VolumeGroup group = new VolumeGroup(snapshot, List.of(name), source);
    return Stream.concat(
            group.candidates(now).stream(), snapshot.nodes().stream().map(Node::id).sorted())
        .filter(node -> !node.equals(source))
        .distinct()
        .map(node ->
            choice(node, NodeNames.distinct(snapshot, node), group.obstacle(node).isPresent()))
        .sorted(ACCEPTED_FIRST)
        .toList();
  }

  /** Whether a resolve would decide something about the copy. */
  static boolean concern(Snapshot snapshot, NodeVolume copy) {
    return copy.isUnresolved()
        || isLost(snapshot, copy)
        || isAlternative(snapshot, copy)
        || VolumeConflict.involves(snapshot, copy);
  }

  private static boolean isLost(Snapshot snapshot, NodeVolume copy) {
    return copy.isLatest() && !snapshot.nodes().contains(copy.node());
  }

  /**
   * Whether the operator could choose this copy in place of the one in use. The source of a
   * completed move is not offered, because it has only older data.
   */
  private static boolean isAlternative(Snapshot snapshot, NodeVolume copy) {
    if (!snapshot.nodes().contains(copy.node())) {
      return false;
    }
    return switch (copy.state()) {
      case FOUND, LEFT_BEHIND -> UniqueWrites.mayBeIn(snapshot, copy);
      case MISSING -> true;
      case CURRENT, INCOMPLETE -> false;
    };
  }

  /** Returns the data that a resolve can keep. Empty if the volume has nothing to resolve. */
  public static List<NodeChoice> resolutions(Snapshot snapshot, String name) {
    List<NodeVolume> copies = Volumes.named(snapshot, name);
    List<NodeChoice> choices = new ArrayList<>();
    // List the copies that have data before those in state MISSING.
    copies.stream()
        .filter(copy -> isAlternative(snapshot, copy))
        .sorted(Comparator.comparing(copy -> copy.state() == State.MISSING))
        .forEach(copy -> choices.add(keeping(snapshot, copy)));
    if (copies.stream().anyMatch(copy -> isLost(snapshot, copy))) {
      choices.add(choice(NodeId.NONE, "None: start without the removed node's data", false));
    } else {
      copyInUse(snapshot, name).ifPresent(choices::addFirst);
    }
    choices.sort(ACCEPTED_FIRST);
    return choices;
  }

  private static Optional<NodeChoice> copyInUse(Snapshot snapshot, String name) {
    List<VolumeConflict> conflicts = VolumeConflict.of(snapshot, name);
    if (conflicts.stream().anyMatch(VolumeConflict::isUndecided)) {
      return Optional.empty();
    }
    List<String> nodes =
        Stream.concat(
                conflicts.stream().map(VolumeConflict::first),
                Volumes.named(snapshot, name).stream().filter(NodeVolume::isUnresolved))
            .filter(copy -> copy.state() == State.CURRENT)
            .map(copy -> NodeNames.distinct(snapshot, copy.node()))
            .distinct()
            .toList();
    return nodes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            choice(NodeId.NONE, "The copy in use, on " + String.join(", ", nodes), false));
  }

  private static NodeChoice keeping(Snapshot snapshot, NodeVolume copy) {
    String text = "The copy on " + NodeNames.distinct(snapshot, copy.node());
    if (copy.state() == State.MISSING) {
      text += ", without the latest data";
    } else if (copy.mark().getLastWrite() != 0) {
      text += ", last written " + Instant.ofEpochSecond(copy.mark().getLastWrite());
    }
    Verdict<String> verdict =
        VolumeChanges.resolve(snapshot, copy.name(), snapshot.nodes().find(copy.node()));
    return choice(copy.node(), text, !(verdict instanceof Verdict.Accepted));
  }

  private static NodeChoice choice(NodeId node, String text, boolean refused) {
    return NodeChoice.newBuilder()
        .setNodeId(node.value())
        .setText(text)
        .setRefused(refused)
        .build();
  }
}
