package dev.swarm.worker.network;

import dev.swarm.core.network.view.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.Optional;

/**
 * The host interface that carries traffic to other nodes.
 *
 * @param localAddress the source address of that traffic, before any NAT
 * @param mtu the interface's MTU
 */
public record Underlay(IpAddress localAddress, int mtu) {
  private static final int MTU_DEFAULT = 1500;

  /**
   * Finds the host interface that has {@code advertised} or, behind 1:1 NAT, that routes to {@code
   * peer}.
   */
  static Underlay find(IpAddress advertised, IpAddress peer) {
    return at(advertised)
        .or(() -> sourceTowards(peer).flatMap(Underlay::at))
        .orElse(new Underlay(advertised, MTU_DEFAULT));
  }

  public static Optional<Underlay> at(IpAddress address) {
    try {
      NetworkInterface found = NetworkInterface.getByInetAddress(address.toInetAddress());
      return found == null ? Optional.empty() : Optional.of(new Underlay(address, found.getMTU()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Finds the source address for traffic to {@code peer}, without sending a packet. */
  private static Optional<IpAddress> sourceTowards(IpAddress peer) {
    if (!peer.isHost()) {
      return Optional.empty();
    }
    try (DatagramChannel socket = DatagramChannel.open()) {
      socket.connect(new InetSocketAddress(peer.toInetAddress(), SystemDataPlane.VXLAN_PORT));
      return socket.getLocalAddress() instanceof InetSocketAddress local
          ? Optional.of(IpAddress.of(local.getAddress()))
          : Optional.empty();
    } catch (IOException | UnsupportedAddressTypeException e) {
      return Optional.empty();
    }
  }
}
