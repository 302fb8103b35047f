package dev.swarm.manager.rpc.tls;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.PeerCertificate;
import dev.swarm.core.pki.PeerIdentity;
import docker.swarmkit.v1.NodeRole;
import io.grpc.Context;

/** The identity of an authorized gRPC call's client: a cluster node, a user or anonymous. */
public sealed interface Caller {
  /** Set for every call on the manager's port. */
  Context.Key<Caller> KEY = Context.keyWithDefault("swarm-caller", Anonymous.INSTANCE);

  /** Returns the caller of the current call; anonymous outside a call. */
  static Caller current() {
    return KEY.get();
  }

  /** Returns the calling node's ID, or {@link NodeId#NONE} if the caller is not a node. */
  static NodeId currentNode() {
    return current() instanceof Node node ? node.nodeId() : NodeId.NONE;
  }

  /** Returns the manager that received the current call from its API client or user. */
  static NodeId currentManager() {
    return current() instanceof User user ? user.manager() : currentNode();
  }

  /**
   * Returns the manager that forwarded the current call, or {@link NodeId#NONE} for a direct call.
   */
  static NodeId currentRelay() {
    if (current() instanceof User user) {
      return user.manager();
    }
    return CallerCredentials.KEY.get() instanceof CallerCredentials.Forwarded forwarded
        ? forwarded
            .forwarder()
            .map(relay -> new NodeId(relay.holder().nodeId()))
            .orElse(NodeId.NONE)
        : NodeId.NONE;
  }

  /** A caller without a member's certificate, limited to methods that are open to anyone. */
  enum Anonymous implements Caller {
    INSTANCE
  }

  /**
   * A user, whose permissions are in {@link CallingUser}.
   *
   * @param manager the manager that received the call from the user
   */
  record User(NodeId manager) implements Caller {}

  /**
   * A member of the cluster.
   *
   * @param certificate the certificate that the node presented
   * @param role the effective role: manager only if the certificate has that role and the node is
   *     not known to be demoted
   */
  record Node(PeerCertificate certificate, NodeRole role) implements Caller {
    public PeerIdentity identity() {
      return certificate.holder();
    }

    public NodeId nodeId() {
      return new NodeId(identity().nodeId());
    }
  }
}
