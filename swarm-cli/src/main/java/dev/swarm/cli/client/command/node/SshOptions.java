package dev.swarm.cli.client.command.node;

import dev.swarm.cli.connection.SshTarget;
import dev.swarm.cli.connection.context.SshLogin;
import docker.swarmkit.v1.Node;
import java.io.IOException;
import java.util.Map;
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

  /** Prefers the login that a context has stored for the node, whose address may be private. */
  SshLogin login(Node node, Map<String, SshLogin> stored) throws IOException {
    SshLogin known = stored.get(node.getId());
    if (known != null && !byHostname) {
      return override(known);
    }
    return new SshLogin(
        target(node.getDescription().getHostname(), node.getStatus().getAddr()), identity);
  }

  /** Replaces the parts of a login that these options set. */
  public SshLogin override(SshLogin login) {
    SshTarget target = login.target();
    return new SshLogin(
        new SshTarget(user.isEmpty() ? target.user() : user, target.host(), port.or(target::port)),
        identity.isEmpty() ? login.identity() : identity);
  }
}
