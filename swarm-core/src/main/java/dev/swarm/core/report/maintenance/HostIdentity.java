package dev.swarm.core.report.maintenance;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.v1.ReachedHost;
import java.util.Optional;

/** Checks that the host that a client reached is the node, and not a NAT gateway, for example. */
final class HostIdentity {
  private static final int HOSTNAME_BYTES_MAX = 255;

  private HostIdentity() {}

  /** Returns why the host is not the node; empty if it is, or if the client did not connect. */
  static Optional<String> mismatch(Node node, ReachedHost host) {
    if (!host.getNodeId().equals(node.id().value())) {
      return Optional.empty();
    }
    // Hostnames need not be unique. But Docker Engine reports no boot ID, and the boot ID of a node
    // that is not Ready may be from before a reboot.
    String bootId = node.isReady() ? node.description().getBootId() : "";
    boolean byBootId = !bootId.isEmpty() && !host.getBootId().isEmpty();
    if (byBootId ? bootId.equals(host.getBootId()) : node.hostname().equals(host.getHostname())) {
      return Optional.empty();
    }
    return Optional.of(
        "SSH reached the host \"%s\", whose %s is not the node's. If the node is behind NAT, use --ssh-host hostname with an entry in ~/.ssh/config, or --local"
            .formatted(
                Excerpt.of(host.getHostname(), HOSTNAME_BYTES_MAX),
                byBootId ? "boot ID" : "hostname"));
  }
}
