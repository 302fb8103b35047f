package dev.swarm.node.bootstrap;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.net.HostPort;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The settings with which identical nodes form a swarm, without {@code init} or {@code join}. The
 * listed peers become managers, and any other node joins as a worker. Immutable.
 */
@PublicApi
public final class Bootstrap {
  /** The default port on which the peers find each other. */
  public static final int PORT = 2378;

  private final List<HostPort> peers;
  private final BootstrapMessageCipher secret;
  private final int expect;
  private final InetSocketAddress listen;
  private final boolean embedded;

  private Bootstrap(
      List<HostPort> peers,
      BootstrapMessageCipher secret,
      int expect,
      InetSocketAddress listen,
      boolean embedded) {
    this.embedded = embedded;
    this.peers = peers;
    this.secret = secret;
    this.expect = expect;
    this.listen = listen;
  }

  /**
   * Returns settings with which a majority of the peers initializes the swarm.
   *
   * @param peers each as {@code HOST} or {@code HOST:PORT}; the same list on every node, except
   *     while a deploy changes it
   * @param secret at least 32 characters, with which the nodes authenticate each other
   * @throws IllegalArgumentException if a peer is malformed or repeated, or the secret is too short
   */
  public static Bootstrap of(List<String> peers, String secret) {
    Arguments.notNull("peers", peers, "secret", secret);
    List<HostPort> parsed = peers.stream().map(Bootstrap::address).toList();
    if (parsed.isEmpty() || Set.copyOf(parsed).size() < parsed.size()) {
      throw new IllegalArgumentException(
          "the bootstrap peers must list at least one peer, and not the same peer twice");
    }
    return new Bootstrap(
        parsed,
        new BootstrapMessageCipher(secret),
        parsed.size() / 2 + 1,
        new InetSocketAddress(PORT),
        true);
  }

  /**
   * Sets how many peers must be up to initialize the swarm.
   *
   * @throws IllegalArgumentException unless that is a majority, so that only one swarm can form
   */
  public Bootstrap withExpect(int count) {
    return new Bootstrap(peers, secret, requireMajority(count, peers.size()), listen, embedded);
  }

  /** Returns {@code count} if it is valid for {@link #withExpect}. */
  @PublicApi.Excluded
  public static int requireMajority(int count, int peers) {
    int least = peers / 2 + 1;
    if (count < least || count > peers) {
      throw new IllegalArgumentException(
          "the number of peers that initialize a swarm must be from %d to %d, not %d"
              .formatted(least, peers, count));
    }
    return count;
  }

  /** Sets where this node listens for its peers. The default is port 2378 on all addresses. */
  public Bootstrap withListen(InetSocketAddress address) {
    Arguments.notNull("address", address);
    return new Bootstrap(peers, secret, expect, address, embedded);
  }

  /** Returns settings for a machine with an operator, who removes nodes and moves tasks. */
  @PublicApi.Excluded
  public Bootstrap forDaemon() {
    return new Bootstrap(peers, secret, expect, listen, false);
  }

  @PublicApi.Excluded
  public boolean isEmbedded() {
    return embedded;
  }

  private static HostPort address(String text) {
    String peer = "the bootstrap peer '" + HostPort.excerpt(text) + "' ";
    HostPort address;
    try {
      address = HostPort.parse(text, PORT);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(peer + e.getMessage(), e);
    }
    if (address.host().isEmpty()) {
      throw new IllegalArgumentException(peer + "has no host name or IP address");
    }
    return address;
  }

  /** Whether a peer has this node's port, and {@code hostname} with or without a domain. */
  boolean lists(String hostname) {
    String prefix = hostname.toLowerCase(Locale.ROOT) + ".";
    return peers.stream()
        .filter(peer -> peer.port() == listen.getPort())
        .anyMatch(peer -> (peer.host().toLowerCase(Locale.ROOT) + ".").startsWith(prefix));
  }

  /** Returns settings that ask other names. Malformed names are left out. */
  Bootstrap withPeers(Stream<String> names) {
    return new Bootstrap(
        names.flatMap(name -> parsed(name).stream()).toList(), secret, expect, listen, embedded);
  }

  private static Optional<HostPort> parsed(String name) {
    try {
      return Optional.of(HostPort.exact(name));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns the list to report to other copies. A daemon reports none. */
  List<String> reportedPeers() {
    return embedded ? peers.stream().map(HostPort::toString).toList() : List.of();
  }

  List<HostPort> peers() {
    return peers;
  }

  BootstrapMessageCipher secret() {
    return secret;
  }

  int expect() {
    return expect;
  }

  InetSocketAddress listen() {
    return listen;
  }
}
