package dev.swarm.core.control.node;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeSpec.Availability;
import java.util.List;

/** Registers nodes that join, and records their certificates. */
public final class NodeAdmission {
  private NodeAdmission() {}

  public static Decision<NodeId> join(
      NodeId id, NodeRole role, Availability availability, Certificate certificate) {
    NodeSpec spec =
        NodeSpec.newBuilder()
            .setDesiredRole(role)
            .setMembership(NodeSpec.Membership.ACCEPTED)
            .setAvailability(availability)
            .build();
    return put(node(id, spec, certificate));
  }

  /** Returns the rejection for a missing or invalid token, with Docker Engine's text. */
  public static Rejection noToken() {
    return Rejection.invalid("A valid join token is necessary to join this cluster");
  }

  /** Adds a worker that runs in the manager's own JVM and needs no certificate. */
  public static Decision<NodeId> local(NodeId id) {
    return put(worker(id));
  }

  static Node worker(NodeId id) {
    NodeSpec spec = NodeSpec.newBuilder().setMembership(NodeSpec.Membership.ACCEPTED).build();
    return node(id, spec, Certificate.getDefaultInstance());
  }

  static Node node(NodeId id, NodeSpec spec, Certificate certificate) {
    return new Node(
        id,
        Meta.NONE,
        spec,
        NodeDescription.getDefaultInstance(),
        Node.Status.NEW,
        certificate,
        spec.getDesiredRole());
  }

  private static Decision<NodeId> put(Node node) {
    return (draft, context) ->
        Verdict.accept(List.of(new Change.PutNode(node)), snapshot -> node.id());
  }

  /**
   * Records a node's renewed certificate.
   *
   * @param role the role in the certificate. If the node's role has changed since, the request is
   *     rejected, so that a demoted node cannot become a manager
   */
  public static Decision<NodeId> renew(NodeId id, NodeRole role, Certificate certificate) {
    return (draft, context) -> {
      Node node = draft.nodes().get(id);
      if (node == null) {
        return Verdict.reject(notRegistered());
      }
      return node.role() != role
          ? Verdict.reject(
              new Rejection(
                  Rejection.Kind.UNAVAILABLE,
                  "the role of node "
                      + id
                      + " changed while its certificate was being issued; try again"))
          : Verdict.accept(
              List.of(new Change.PutNode(node.withCertificate(certificate))), snapshot -> id);
    };
  }

  public static Rejection notRegistered() {
    return Rejection.notFound("node not registered");
  }
}
