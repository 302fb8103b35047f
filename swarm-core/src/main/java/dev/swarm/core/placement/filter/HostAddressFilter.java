package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;

/**
 * A scheduler filter for tasks that publish a port on one specific IP address of the node. It
 * rejects Docker Engine and older daemons, which would open the port on every address.
 */
final class HostAddressFilter implements Filter.OfNode {
  @Override
  public boolean concerns(Needs needs) {
    return needs.policy().usesHostAddresses();
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    return node.runsSupportedDaemon();
  }

  @Override
  public String sentence() {
    return "publishing a port on a specific host IP is not supported on %d node%s (Docker"
        + " Engine or an older Swarm version)";
  }
}
