package dev.swarm.manager.rpc.tls;

import dev.swarm.core.pki.PeerCertificate;
import io.grpc.Context;
import java.util.Optional;

/**
 * The certificates behind a gRPC call: one for the client and, if a manager forwarded the call, one
 * for that manager. They are kept to authorize the call again when the cluster state changes.
 */
sealed interface CallerCredentials {
  /** The current call's credentials; unset for the manager's own in-process calls. */
  Context.Key<CallerCredentials> KEY = Context.key("swarm-presented");

  /**
   * The caller is at the other end of the connection.
   *
   * @param peer the verified certificate of the connection, if there was one
   */
  record Direct(Optional<PeerCertificate> peer) implements CallerCredentials {}

  /**
   * The call is forwarded by another manager.
   *
   * @param forwarder the verified certificate of the connection
   * @param origin the caller that the forwarder authenticated; empty if anonymous
   */
  record Forwarded(Optional<PeerCertificate> forwarder, Optional<PeerCertificate> origin)
      implements CallerCredentials {}

  /**
   * The call is a user's.
   *
   * @param forwarder the manager that forwarded the call; empty if this manager received it
   */
  record User(Optional<PeerCertificate> forwarder, UserClaim claim) implements CallerCredentials {}
}
