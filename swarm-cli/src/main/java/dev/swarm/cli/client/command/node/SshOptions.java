package dev.swarm.cli.client.command.node;

import dev.swarm.cli.http.SshTarget;
import java.io.IOException;
import java.util.Optional;

/**
 * How to connect to a node's host.
 *
 * @param user empty for ssh's default
 * @param identity a private key file; empty for ssh's default
 * @param byHostname whether to connect to the node's hostname instead of its address
 */
public record SshOptions(String user, Optional<Integer> port, String identity, boolean byHostname) {
  /** A node chooses its own hostname, so it is validated like any other SSH destination. */
  public SshTarget target(String hostname, String address) throws IOException {
    String host = byHostname ? hostname : address;
    try {
      SshTarget parsed = SshTarget.parse("ssh://" + (host.contains(":") ? "[" + host + "]" : host));
      if (parsed.host().equals(host)) {
        return new SshTarget(user, host, port);
      }
    } catch (IllegalArgumentException e) {
      // Reported below.
    }
    throw new IOException("cannot connect to \"" + host + "\": it is not a host name or address");
  }
}
