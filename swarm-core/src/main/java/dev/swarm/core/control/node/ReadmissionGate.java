package dev.swarm.core.control.node;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.RestoredNodes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.placement.job.RestoredJobs;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps each node from before a restore out of the swarm until an administrator {@linkplain
 * Readmission#grant readmits} it. A backup cannot show which nodes were removed later, and their
 * certificates are as valid as the others'.
 */
public final class ReadmissionGate {
  /** Marks a node that the managers refuse. A label fits in a backup of any feature level. */
  public static final String LABEL = "dev.swarm.needs-readmission";

  /** The status of a node that the managers have refused, until it registers. */
  private static final String REFUSED = RestoredNodes.AWAITED + ", and has asked for readmission";

  private static final int NAMES_MAX = 20;

  private ReadmissionGate() {}

  public static boolean refuses(Node node) {
    return node.spec().getAnnotations().containsLabels(LABEL);
  }

  /** Also true for a node that joined after the backup, while the restore is unfinished. */
  public static boolean refuses(Snapshot state, NodeId id) {
    Node node = state.nodes().get(id);
    return node == null ? isRestoring(state) : refuses(node);
  }

  private static boolean isRestoring(Snapshot state) {
    return OrchestrationPause.of(state).equals(Optional.of(OrchestrationPause.RESTORE));
  }

  static Node closedTo(Node node) {
    return node.withSpec(withLabel(node.spec(), true));
  }

  public static Node openedTo(Node node) {
    return node.withSpec(withLabel(node.spec(), false));
  }

  /** Returns a new spec for a node, which neither readmits the node nor locks it out. */
  public static NodeSpec keptIn(NodeSpec spec, Node node) {
    return withLabel(spec, refuses(node));
  }

  private static NodeSpec withLabel(NodeSpec spec, boolean present) {
    if (spec.getAnnotations().containsLabels(LABEL) == present) {
      return spec;
    }
    NodeSpec.Builder changed = spec.toBuilder();
    if (present) {
      changed.getAnnotationsBuilder().putLabels(LABEL, "true");
    } else {
      changed.getAnnotationsBuilder().removeLabels(LABEL);
    }
    return changed.build();
  }

  /**
   * Records that a refused node is running, so that the restore does not take it for lost. A node
   * that the backup lacks gets a record with only its host name and address.
   */
  public static Decision<NodeId> recordRequest(NodeId id, String hostname, String addr) {
    return (draft, context) -> {
      Node known = draft.nodes().get(id);
      List<Change> changes = new ArrayList<>();
      if (known == null && isRestoring(draft)) {
        changes.add(
            new Change.PutNode(
                closedTo(NodeAdmission.worker(id))
                    .withDescription(NodeDescription.newBuilder().setHostname(hostname).build())
                    .withStatus(
                        new Node.Status(Node.State.UNKNOWN, REFUSED, addr, context.now()))));
        RestoredNodes.reconnected(draft, id).ifPresent(changes::add);
        changes.addAll(RestoredJobs.skipNode(draft, id));
      } else if (known != null && isRestoring(draft) && refuses(known) && !hasAsked(known)) {
        Node.Status old = known.status();
        changes.add(
            new Change.PutNode(
                known.withStatus(new Node.Status(old.state(), REFUSED, old.addr(), old.since()))));
      }
      return Verdict.accept(changes, _ -> id);
    };
  }

  private static boolean hasAsked(Node node) {
    return node.status().message().equals(REFUSED);
  }

  /**
   * Returns the nodes that were refused and have not registered since, except those whose machines
   * have joined as new nodes.
   */
  public static List<Node> waiting(Snapshot state) {
    Set<String> ready =
        state.nodes().stream().filter(Node::isReady).map(Node::name).collect(Collectors.toSet());
    return state.nodes().stream()
        .filter(node -> hasAsked(node) && !ready.contains(node.name()))
        .sorted(Comparator.comparing(Node::name).thenComparing(Node::id))
        .toList();
  }

  /** Rejects the end of a restore that would start the tasks of a running node a second time. */
  public static Optional<Rejection> refusalOfFinish(Snapshot state) {
    List<Node> undecided = waiting(state).stream().filter(ReadmissionGate::refuses).toList();
    if (!isRestoring(state) || undecided.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Refuse.precondition(
            "cannot finish the restore while nodes wait for readmission: %s. Readmit each node that still belongs to the swarm: run 'swarm node readmit NODE'. If a node was removed after the backup, remove it again: run 'swarm node rm --force NODE'"
                .formatted(describe(undecided))));
  }

  /** Includes the IDs and addresses, because a node chooses its own host name. */
  public static String describe(List<Node> nodes) {
    String named =
        nodes.stream()
            .limit(NAMES_MAX)
            .map(node -> "%s (%s at %s)".formatted(node.name(), node.id(), node.address()))
            .collect(Collectors.joining(", "));
    int rest = nodes.size() - NAMES_MAX;
    return rest > 0 ? named + " and " + rest + " more" : named;
  }
}
