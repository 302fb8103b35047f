package dev.swarm.cli.json;

import dev.swarm.v1.CreateUserRequest;
import dev.swarm.v1.CreateUserResponse;
import dev.swarm.v1.RenewUserRequest;
import dev.swarm.v1.UpdateUserRequest;
import dev.swarm.v1.UserAccessSpec;
import dev.swarm.v1.UserInfo;
import dev.swarm.v1.UserRole;
import dev.swarm.v1.UserSpec;

/** JSON mappings for the routes that manage users. */
public final class UserJsonMappings {
  public static final EnumJsonConverter ROLE =
      EnumJsonConverter.without("user_role_", UserRole.getDescriptor());

  public static final ProtobufJsonMapping SPEC =
      ProtobufJsonMapping.of(UserSpec.getDefaultInstance())
          .always("Name", "name")
          .always("Role", "role", ROLE)
          .field("Stacks", "stacks")
          .field("Networks", "networks")
          .field("Secrets", "secrets")
          .field("Configs", "configs")
          .field("Volumes", "volumes")
          .field("Settings", "settings")
          .field("DeleteVolumes", "delete_volumes")
          .build();

  public static final ProtobufJsonMapping USER =
      ProtobufJsonMapping.of(UserInfo.getDefaultInstance())
          .inline("spec", SPEC)
          .always("CreatedAt", "created_at")
          .always("ExpiresAt", "expires_at")
          .always("Expired", "expired")
          .field("PreviousExpiresAt", "previous_expires_at")
          .build();

  public static final ProtobufJsonMapping CREATE =
      ProtobufJsonMapping.of(CreateUserRequest.getDefaultInstance())
          .inline("spec", SPEC)
          .field("ExpiresAfter", "expires_after")
          .build();

  public static final ProtobufJsonMapping CREATED =
      ProtobufJsonMapping.conventional(CreateUserResponse.getDefaultInstance(), USER);

  public static final ProtobufJsonMapping RENEW =
      ProtobufJsonMapping.of(RenewUserRequest.getDefaultInstance())
          .field("ExpiresAfter", "expires_after")
          .field("Overlap", "overlap", ScalarJsonConverter.DURATION_OR_ABSENT)
          .build();

  public static final ProtobufJsonMapping UPDATE =
      ProtobufJsonMapping.conventional(UpdateUserRequest.getDefaultInstance());

  public static final ProtobufJsonMapping ACCESS =
      ProtobufJsonMapping.of(UserAccessSpec.getDefaultInstance())
          .always("Enabled", "enabled")
          .always("Port", "port", ScalarJsonConverter.COUNT)
          .field("Names", "names")
          .build();

  private UserJsonMappings() {}
}
