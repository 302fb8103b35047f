package dev.swarm.core.network.kernel;

import dev.swarm.core.network.view.IpAddress;
import java.util.Set;

/**
 * The kernel's IPsec security associations and policies for encrypted overlay networks, without
 * their keys.
 *
 * @param associations this daemon's security associations
 * @param unusable associations that can occupy an SPI that this daemon needs: those that Docker
 *     Engine left behind, and the kernel's placeholders for missing associations
 * @param policies one for each peer
 * @param blocked the prefixes of the policies that drop traffic to peers without their own policy
 */
public record XfrmState(
    Set<Association> associations,
    Set<Association> unusable,
    Set<Policy> policies,
    Set<String> blocked) {
  public static final XfrmState EMPTY = new XfrmState(Set.of(), Set.of(), Set.of(), Set.of());

  public XfrmState {
    associations = Set.copyOf(associations);
    unusable = Set.copyOf(unusable);
    policies = Set.copyOf(policies);
    blocked = Set.copyOf(blocked);
  }

  /** A security association. The kernel identifies it by its destination and SPI. */
  public record Association(IpAddress source, IpAddress destination, int spi) {}

  /**
   * An IPsec policy that encrypts the VXLAN datagrams of encrypted networks to one peer, using
   * {@code association}.
   */
  public record Policy(Association association, int port) {}
}
