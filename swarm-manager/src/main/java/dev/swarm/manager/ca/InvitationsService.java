package dev.swarm.manager.ca;

import dev.swarm.core.api.Clock;
import dev.swarm.core.control.cluster.ClusterSecrets;
import dev.swarm.core.control.node.InvitationControl;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.v1.CreateInvitationRequest;
import dev.swarm.v1.CreateInvitationResponse;
import dev.swarm.v1.InvitationsGrpc;
import dev.swarm.v1.ListInvitationsRequest;
import dev.swarm.v1.ListInvitationsResponse;
import dev.swarm.v1.RemoveInvitationRequest;
import dev.swarm.v1.RemoveInvitationResponse;
import io.grpc.stub.StreamObserver;

/**
 * Implements the Invitations gRPC service, which manages join tokens with an expiry or a use limit.
 */
public final class InvitationsService extends InvitationsGrpc.InvitationsImplBase {
  private final Requests requests;
  private final ClusterSecrets secrets;
  private final Clock clock;

  public InvitationsService(Requests requests, ClusterSecrets secrets, Clock clock) {
    this.requests = requests;
    this.secrets = secrets;
    this.clock = clock;
  }

  @Override
  public void createInvitation(
      CreateInvitationRequest request, StreamObserver<CreateInvitationResponse> observer) {
    Replies.answer(requests.submit(InvitationControl.create(request, secrets)), observer);
  }

  @Override
  public void listInvitations(
      ListInvitationsRequest request, StreamObserver<ListInvitationsResponse> observer) {
    observer.onNext(InvitationControl.list(requests.snapshot(), clock.now()));
    observer.onCompleted();
  }

  @Override
  public void removeInvitation(
      RemoveInvitationRequest request, StreamObserver<RemoveInvitationResponse> observer) {
    Replies.answer(requests.submit(InvitationControl.remove(request)), observer);
  }
}
