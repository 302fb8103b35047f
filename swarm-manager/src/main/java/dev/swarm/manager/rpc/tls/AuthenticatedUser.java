package dev.swarm.manager.rpc.tls;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.pki.UserCertificate;

/** A stored user: the certificate that was presented, and the permissions that it had then. */
public record AuthenticatedUser(UserCertificate certificate, Principal principal) {}
