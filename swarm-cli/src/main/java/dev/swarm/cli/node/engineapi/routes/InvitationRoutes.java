package dev.swarm.cli.node.engineapi.routes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.node.engineapi.http.Exchange;
import dev.swarm.cli.node.engineapi.json.InvitationShapes;
import dev.swarm.v1.CreateInvitationRequest;
import dev.swarm.v1.CreateInvitationResponse;
import dev.swarm.v1.ListInvitationsRequest;
import dev.swarm.v1.RemoveInvitationRequest;
import java.io.IOException;

/** Routes under {@code /swarm/join-tokens}, for join tokens with an expiry time or a use limit. */
final class InvitationRoutes {
  private final SwarmClient swarm;

  InvitationRoutes(SwarmClient swarm) {
    this.swarm = swarm;
  }

  void list(Exchange exchange) throws IOException {
    ArrayNode out = JsonNodeFactory.instance.arrayNode();
    swarm
        .invitations()
        .listInvitations(ListInvitationsRequest.getDefaultInstance())
        .getInvitationsList()
        .forEach(each -> out.add(InvitationShapes.INVITATION.write(each)));
    exchange.reply(200, out);
  }

  void create(Exchange exchange) throws IOException {
    CreateInvitationRequest request =
        exchange.body(InvitationShapes.REQUEST, CreateInvitationRequest.class);
    CreateInvitationResponse made = swarm.invitations().createInvitation(request);
    exchange.reply(
        201,
        JsonNodeFactory.instance
            .objectNode()
            .put("ID", made.getId())
            .put("Token", made.getToken()));
  }

  void remove(Exchange exchange) throws IOException {
    var _ =
        swarm
            .invitations()
            .removeInvitation(
                RemoveInvitationRequest.newBuilder().setId(exchange.variable("id")).build());
    exchange.reply(204);
  }
}
