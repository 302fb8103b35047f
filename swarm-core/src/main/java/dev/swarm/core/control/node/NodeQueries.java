package dev.swarm.core.control.node;

import dev.swarm.core.control.ListFilters;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.GetNodeRequest;
import docker.swarmkit.v1.GetNodeResponse;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.ListNodesResponse;
import docker.swarmkit.v1.ManagerStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Handles requests to inspect and list nodes. The caller supplies each manager's Raft status, which
 * the cluster state does not hold.
 */
public final class NodeQueries {
  private NodeQueries() {}

  public static Verdict<GetNodeResponse> get(
      Snapshot snapshot,
      GetNodeRequest request,
      Function<NodeId, Optional<ManagerStatus>> managers) {
    return snapshot
        .nodes()
        .find(new NodeId(request.getNodeId()))
        .map(node -> GetNodeResponse.newBuilder().setNode(shown(node, managers)).build())
        .map(response -> Verdict.accept(List.of(), same -> response))
        .orElseGet(() -> Verdict.reject(Refuse.notFound("node", request.getNodeId())));
  }

  /** Finds a node by its ID, its name or a prefix of its ID. */
  public static NodeId resolve(Snapshot snapshot, String reference) throws RejectedException {
    if (snapshot.nodes().contains(new NodeId(reference))) {
      return new NodeId(reference);
    }
    List<Node> found =
        snapshot.nodes().stream().filter(node -> node.hostname().equals(reference)).toList();
    if (found.isEmpty()) {
      found =
          snapshot.nodes().stream().filter(node -> node.idText().startsWith(reference)).toList();
    }
    if (found.size() == 1) {
      return found.getFirst().id();
    }
    throw new RejectedException(
        found.isEmpty()
            ? Rejection.notFound("node " + reference + " not found")
            : Rejection.invalid("node " + reference + " is ambiguous; use the full ID"));
  }

  /** Lists the nodes that match all filters, sorted by ID. Name filters match hostnames. */
  public static ListNodesResponse list(
      Snapshot snapshot,
      ListNodesRequest request,
      Function<NodeId, Optional<ManagerStatus>> managers) {
    ListNodesRequest.Filters filters = request.getFilters();
    ListNodesResponse.Builder response = ListNodesResponse.newBuilder();
    snapshot.nodes().stream()
        .filter(node -> matches(node, filters))
        .sorted(Comparator.comparing(Node::id))
        .forEach(node -> response.addNodes(shown(node, managers)));
    return response.build();
  }

  private static boolean matches(Node node, ListNodesRequest.Filters filters) {
    return ListFilters.in(filters.getNamesList(), node.hostname())
        && ListFilters.startsWith(filters.getNamePrefixesList(), node.hostname())
        && ListFilters.startsWith(filters.getIdPrefixesList(), node.id().value())
        && ListFilters.labels(filters.getLabelsMap(), node.description().getEngine().getLabelsMap())
        && ListFilters.labels(
            filters.getNodeLabelsMap(), node.spec().getAnnotations().getLabelsMap())
        && ListFilters.in(filters.getRolesList(), node.role())
        && ListFilters.in(filters.getMembershipsList(), node.spec().getMembership());
  }

  private static docker.swarmkit.v1.Node shown(
      Node node, Function<NodeId, Optional<ManagerStatus>> managers) {
    docker.swarmkit.v1.Node wire = ToWire.node(node);
    return managers
        .apply(node.id())
        .map(status -> wire.toBuilder().setManagerStatus(status).build())
        .orElse(wire);
  }
}
