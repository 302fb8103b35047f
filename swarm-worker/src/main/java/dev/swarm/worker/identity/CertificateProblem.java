package dev.swarm.worker.identity;

import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import java.time.Instant;

/** Explains why a node's certificate is not valid at the current time, and what to do. */
public final class CertificateProblem {
  private CertificateProblem() {}

  /** Returns an empty string if the certificate is valid. */
  public static String of(NodeIdentity identity, Instant now) {
    if (identity.isValidAt(now)) {
      return "";
    }
    try {
      identity.requireValidAt(now);
      return "";
    } catch (CredentialException e) {
      return "this node's certificate cannot be used now (%s). If this machine's clock is wrong, correct it; no restart is needed. Otherwise, %s"
          .formatted(e.getMessage(), remedy(identity, now));
    }
  }

  private static String remedy(NodeIdentity identity, Instant now) {
    boolean rootExpired =
        identity.root().certificates().stream()
            .allMatch(root -> root.getNotAfter().toInstant().isBefore(now));
    return rootExpired
        ? "the swarm's root CA has expired: run 'swarm leave --force', then create or join a new"
            + " swarm"
        : "run 'swarm node readmit %s' on a manager, then run the printed command on this node"
            .formatted(identity.nodeId());
  }
}
