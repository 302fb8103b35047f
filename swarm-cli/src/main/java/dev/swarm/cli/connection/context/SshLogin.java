package dev.swarm.cli.connection.context;

import dev.swarm.cli.connection.SshTarget;
import java.nio.file.Path;

/**
 * How this client logs in to a node's host. The host may have been reinstalled since, so check its
 * node ID after the login.
 *
 * @param identity the absolute path of a private key file; empty for ssh's default
 */
public record SshLogin(SshTarget target, String identity) {
  /** Accepts a key file's path that is relative to the working directory. */
  public static SshLogin of(SshTarget target, String identity) {
    // Ssh expands the tilde.
    boolean keep = identity.isEmpty() || identity.startsWith("~");
    return new SshLogin(target, keep ? identity : Path.of(identity).toAbsolutePath().toString());
  }
}
