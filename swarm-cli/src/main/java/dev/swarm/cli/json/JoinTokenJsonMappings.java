package dev.swarm.cli.json;

import dev.swarm.v1.CreateInvitationRequest;
import dev.swarm.v1.Invitation;

/** JSON mappings for join tokens with an expiry time or a use limit. */
public final class JoinTokenJsonMappings {
  public static final ProtobufJsonMapping REQUEST =
      ProtobufJsonMapping.of(CreateInvitationRequest.getDefaultInstance())
          .field("ExpiresAfter", "expires_after")
          .field("UsesMax", "uses_max", ScalarJsonConverter.COUNT)
          .inline("node", NodeJsonMappings.NODE_SPEC)
          .build();

  public static final ProtobufJsonMapping INVITATION =
      ProtobufJsonMapping.of(Invitation.getDefaultInstance())
          .always("ID", "id")
          .always("State", "state")
          .always("CreatedAt", "created_at")
          .field("ExpiresAt", "until")
          .always("Uses", "uses")
          .always("UsesMax", "uses_max")
          .inline("node", NodeJsonMappings.NODE_SPEC)
          .build();

  private JoinTokenJsonMappings() {}
}
