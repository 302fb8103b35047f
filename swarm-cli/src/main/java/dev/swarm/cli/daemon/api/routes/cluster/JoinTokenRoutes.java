package dev.swarm.cli.daemon.api.routes.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.json.JoinTokenJsonMappings;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.v1.CreateInvitationRequest;
import dev.swarm.v1.CreateInvitationResponse;
import dev.swarm.v1.InvitationsGrpc;
import dev.swarm.v1.InvitationsGrpc.InvitationsBlockingStub;
import dev.swarm.v1.ListInvitationsRequest;
import dev.swarm.v1.RemoveInvitationRequest;
import java.io.IOException;

/** Routes under {@code /swarm/join-tokens}, for join tokens with an expiry time or a use limit. */
public final class JoinTokenRoutes extends LeaderRoutes<InvitationsBlockingStub> {
  public JoinTokenRoutes(LeaderGrpcClient swarm) {
    super(swarm, InvitationsGrpc::newBlockingStub);
  }

  public void list(ApiExchange apiExchange) throws IOException {
    ArrayNode out = JsonNodeFactory.instance.arrayNode();
    leader()
        .listInvitations(ListInvitationsRequest.getDefaultInstance())
        .getInvitationsList()
        .forEach(each -> out.add(JoinTokenJsonMappings.INVITATION.write(each)));
    apiExchange.reply(200, out);
  }

  public void create(ApiExchange apiExchange) throws IOException {
    CreateInvitationRequest request =
        apiExchange.body(JoinTokenJsonMappings.REQUEST, CreateInvitationRequest.class);
    CreateInvitationResponse made = leader().createInvitation(request);
    apiExchange.reply(
        201, RecordJson.write(new SwarmBodies.CreatedJoinToken(made.getId(), made.getToken())));
  }

  public void remove(ApiExchange apiExchange) throws IOException {
    var _ =
        leader()
            .removeInvitation(
                RemoveInvitationRequest.newBuilder().setId(apiExchange.variable("id")).build());
    apiExchange.reply(204);
  }
}
