package dev.swarm.cli.node.bootstrap;

import dev.swarm.core.net.HostPort;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * The settings with which several machines form a swarm automatically.
 *
 * @param expect the number of peers that must take part; more than half of them
 * @param peers the addresses of all peers, including this machine; identical on every peer
 * @param secret the secret that the peers share
 * @param listen the address of this machine's bootstrap server
 */
public record BootstrapOptions(
    int expect, List<HostPort> peers, SharedSecret secret, InetSocketAddress listen) {
  /** The default bootstrap port. */
  public static final int PORT = 2378;

  public BootstrapOptions {
    peers = List.copyOf(peers);
  }
}
