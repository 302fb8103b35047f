package dev.swarm.cli.node.engineapi.json;

import dev.swarm.v1.CreateInvitationRequest;
import dev.swarm.v1.Invitation;

/** JSON mappings for join tokens with an expiry time or a use limit. */
public final class InvitationShapes {
  public static final Shape REQUEST =
      Shape.of(CreateInvitationRequest.getDefaultInstance())
          .field("ExpiresAfter", "expires_after")
          .field("UsesMax", "uses_max", Scalar.COUNT)
          .inline("node", NodeShapes.NODE_SPEC)
          .build();

  /** An existing token; output only. */
  public static final Shape INVITATION =
      Shape.of(Invitation.getDefaultInstance())
          .always("ID", "id")
          .always("State", "state")
          .always("CreatedAt", "created_at")
          .field("ExpiresAt", "until")
          .always("Uses", "uses")
          .always("UsesMax", "uses_max")
          .inline("node", NodeShapes.NODE_SPEC)
          .build();

  private InvitationShapes() {}
}
