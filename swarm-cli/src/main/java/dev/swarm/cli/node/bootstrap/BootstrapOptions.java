package dev.swarm.cli.node.bootstrap;

import dev.swarm.core.net.HostPort;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * The settings with which several machines form a swarm automatically.
 *
 * @param expect how many peers are required to initialize a swarm; must be a majority
 * @param peers the addresses of all peers; identical on every peer. A machine that is not listed
 *     joins as a worker
 * @param listen the address of this machine's bootstrap server
 */
public record BootstrapOptions(
    int expect, List<HostPort> peers, BootstrapMessageCipher secret, InetSocketAddress listen) {
  public static final int PORT = 2378;

  public BootstrapOptions {
    peers = List.copyOf(peers);
  }
}
