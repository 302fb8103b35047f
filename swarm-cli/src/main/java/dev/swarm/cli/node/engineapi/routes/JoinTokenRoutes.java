package dev.swarm.cli.node.engineapi.routes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.json.JoinTokenJsonMappings;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.v1.CreateInvitationRequest;
import dev.swarm.v1.CreateInvitationResponse;
import dev.swarm.v1.InvitationsGrpc;
import dev.swarm.v1.InvitationsGrpc.InvitationsBlockingStub;
import dev.swarm.v1.ListInvitationsRequest;
import dev.swarm.v1.RemoveInvitationRequest;
import java.io.IOException;

/** Routes under {@code /swarm/join-tokens}, for join tokens with an expiry time or a use limit. */
final class JoinTokenRoutes {
  private final LeaderGrpcClient swarm;

  JoinTokenRoutes(LeaderGrpcClient swarm) {
    this.swarm = swarm;
  }

  void list(ApiExchange apiExchange) throws IOException {
    ArrayNode out = JsonNodeFactory.instance.arrayNode();
    invitations()
        .listInvitations(ListInvitationsRequest.getDefaultInstance())
        .getInvitationsList()
        .forEach(each -> out.add(JoinTokenJsonMappings.INVITATION.write(each)));
    apiExchange.reply(200, out);
  }

  void create(ApiExchange apiExchange) throws IOException {
    CreateInvitationRequest request =
        apiExchange.body(JoinTokenJsonMappings.REQUEST, CreateInvitationRequest.class);
    CreateInvitationResponse made = invitations().createInvitation(request);
    apiExchange.reply(
        201, RecordJson.write(new SwarmBodies.CreatedJoinToken(made.getId(), made.getToken())));
  }

  void remove(ApiExchange apiExchange) throws IOException {
    var _ =
        invitations()
            .removeInvitation(
                RemoveInvitationRequest.newBuilder().setId(apiExchange.variable("id")).build());
    apiExchange.reply(204);
  }

  private InvitationsBlockingStub invitations() {
    return swarm.stub(InvitationsGrpc::newBlockingStub);
  }
}
