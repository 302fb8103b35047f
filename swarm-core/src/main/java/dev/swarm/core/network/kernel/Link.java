package dev.swarm.core.network.kernel;

import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.MacAddress;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A Linux network device.
 *
 * @param mac the MAC address; empty in a desired state that accepts any
 * @param master the bridge that it is a port of, or an empty string
 */
public record Link(
    Kind kind, int mtu, Optional<MacAddress> mac, String master, Port port, boolean up) {
  public static final int MTU_MAX = 65535;

  /** A device's type, with the attributes that cannot change after creation. */
  public sealed interface Kind {}

  public record Bridge() implements Kind {}

  /**
   * A VXLAN device.
   *
   * @param local the source address of its packets
   * @param port the UDP port, the same on all nodes
   */
  public record Vxlan(int id, IpAddress local, int port) implements Kind {}

  /**
   * The bridge's end of a container's veth pair.
   *
   * @param peer the other end's name until it is moved; empty if read from the kernel
   * @param peerMtu the MTU that the other end is created with; empty for the MTU of this end
   * @param peerNamespace the file of the namespace in which the other end is created; empty for the
   *     host's
   */
  public record Veth(String peer, OptionalInt peerMtu, String peerNamespace) implements Kind {
    public Veth(String peer) {
      this(peer, OptionalInt.empty(), "");
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Veth;
    }

    @Override
    public int hashCode() {
      return 1;
    }
  }

  /**
   * One end of the veth pair between the ingress namespace and the host.
   *
   * @param peer the other end's name
   * @param peerNamespace the other end's namespace
   */
  public record Uplink(String peer, String peerNamespace) implements Kind {}

  /** An unexpected device that has the name of one of the daemon's devices. */
  public record Other() implements Kind {}

  /**
   * The flags of a bridge port.
   *
   * @param learning whether the bridge learns source MAC addresses on it
   * @param flood whether it gets frames for unknown addresses
   * @param hairpin whether a frame may leave through the port on which it arrived
   */
  public record Port(boolean learning, boolean flood, boolean hairpin) {
    /** The kernel's defaults, also used for a device without a bridge. */
    public static final Port NONE = new Port(true, true, false);

    /**
     * The flags of a container's bridge port: no learning or flooding, and hairpin so that a task
     * can reach itself.
     */
    public static final Port CONTAINER = new Port(false, false, true);

    /** The flags of the VXLAN device's bridge port: no learning or flooding. */
    public static final Port TUNNEL = new Port(false, false, false);
  }

  public static Link of(Kind kind, int mtu) {
    return new Link(kind, mtu, Optional.empty(), "", Port.NONE, true);
  }

  public Link withMac(MacAddress newMac) {
    return new Link(kind, mtu, Optional.of(newMac), master, port, up);
  }

  public Link withMaster(String newMaster) {
    return new Link(kind, mtu, mac, newMaster, port, up);
  }

  public Link withPort(Port newPort) {
    return new Link(kind, mtu, mac, master, newPort, up);
  }

  public Link withUp(boolean isUp) {
    return new Link(kind, mtu, mac, master, port, isUp);
  }
}
