package dev.swarm.manager.rpc.tls;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.user.UserSpecs;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.UserCertificate;
import dev.swarm.v1.ForwardedUser;
import dev.swarm.v1.UserSpec;
import io.grpc.Metadata;
import java.util.Optional;

/** The user behind a call, as the receiving manager reports it to the leader in a header. */
sealed interface UserClaim {
  Metadata.Key<byte[]> HEADER = Metadata.Key.of("swarm-user-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /** A user whom the leader must look up. */
  record Stored(UserCertificate certificate) implements UserClaim {}

  /** A user who is not stored, such as a task with a read-only socket. */
  record Asserted(Principal principal) implements UserClaim {}

  /**
   * Whether the claim only names a client of a manager's own socket, for the audit log. Such a call
   * remains the manager's, so a leader that predates users serves it too.
   */
  default boolean isOnlyAName() {
    return this instanceof Asserted(Principal principal) && principal.role() == Role.ADMIN;
  }

  /** Replaces any claim in {@code headers}. */
  static void write(Optional<UserClaim> claim, Metadata headers) {
    headers.discardAll(HEADER);
    claim.ifPresent(user -> headers.put(HEADER, encode(user).toByteArray()));
  }

  private static ForwardedUser encode(UserClaim claim) {
    return switch (claim) {
      case Stored(UserCertificate certificate) ->
          ForwardedUser.newBuilder()
              .setSpec(UserSpec.newBuilder().setName(certificate.name()))
              .setKeyDigest(certificate.keyDigest())
              .build();
      case Asserted(Principal principal) ->
          ForwardedUser.newBuilder().setSpec(UserSpecs.of(principal)).build();
    };
  }

  static Optional<UserClaim> read(Metadata headers) throws CredentialException {
    byte[] value = headers.get(HEADER);
    if (value == null) {
      return Optional.empty();
    }
    try {
      ForwardedUser user = ForwardedUser.parseFrom(value);
      return Optional.of(
          user.getKeyDigest().isEmpty()
              ? new Asserted(Principal.of(user.getSpec()))
              : new Stored(new UserCertificate(user.getSpec().getName(), user.getKeyDigest())));
    } catch (InvalidProtocolBufferException e) {
      throw new CredentialException("the call has a malformed header " + HEADER.name(), e);
    }
  }
}
