package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.CreateInvitationRequest;
import dev.swarm.v1.CreateInvitationResponse;
import dev.swarm.v1.Invitation;
import dev.swarm.v1.InvitationsGrpc;
import dev.swarm.v1.ListInvitationsRequest;
import dev.swarm.v1.RemoveInvitationRequest;
import docker.swarmkit.v1.NodeSpec;
import java.time.Duration;
import java.util.List;

/**
 * The operations on join tokens with an expiry or a use limit, like {@code swarm join-token
 * create}.
 */
@PublicApi
public final class LimitedJoinTokens {
  private final RetryingManagerConnection connection;

  LimitedJoinTokens(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  /** Creates a token for active workers; see {@link #create(Duration, int, NodeSpec)}. */
  public CreateInvitationResponse create(Duration expiresAfter, int uses) {
    return create(expiresAfter, uses, NodeSpec.getDefaultInstance());
  }

  /**
   * Creates a token. Only the result contains its secret, so a retry after a lost response creates
   * another token, and the unused one stays in the {@link #list}.
   *
   * @param expiresAfter zero for no expiry
   * @param uses the number of nodes that may join; 0 for no limit
   * @param node the initial role, availability and labels of those nodes
   */
  public CreateInvitationResponse create(Duration expiresAfter, int uses, NodeSpec node) {
    Arguments.notNull("expiresAfter", expiresAfter, "node", node);
    var request =
        CreateInvitationRequest.newBuilder()
            .setExpiresAfter(Durations.toWire(expiresAfter))
            .setUsesMax(uses)
            .setNode(node)
            .build();
    return connection.callService(
        InvitationsGrpc::newBlockingStub, stub -> stub.createInvitation(request));
  }

  /** Returns the tokens' limits and states, oldest first. */
  public List<Invitation> list() {
    return connection
        .callService(
            InvitationsGrpc::newBlockingStub,
            stub -> stub.listInvitations(ListInvitationsRequest.getDefaultInstance()))
        .getInvitationsList();
  }

  /**
   * Revokes a token. Nodes that have already joined are not affected.
   *
   * @throws NotFoundException if no token has this ID or ID prefix
   */
  public void remove(String id) {
    Arguments.notNull("id", id);
    var request = RemoveInvitationRequest.newBuilder().setId(id).build();
    connection.remove(InvitationsGrpc::newBlockingStub, stub -> stub.removeInvitation(request));
  }
}
