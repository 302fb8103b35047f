package dev.swarm.worker.lifecycle;

import dev.swarm.core.net.HostPort;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.lifecycle.address.AddressRules;
import dev.swarm.worker.lifecycle.address.NodeAddresses;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * The addresses that a node uses if a request to init, restore or join does not set them.
 *
 * @param advertise empty to choose an address automatically
 */
public record AddressDefaults(String listen, String advertise) {
  /** Docker's clients send this value even if the user set none, so it counts as unset. */
  static final String STANDARD_LISTEN = HostPort.SWARM_DEFAULT.toString();

  public AddressDefaults {
    var _ = AddressRules.require("ListenAddr", listen);
    var _ = AddressRules.specific("AdvertiseAddr", "advertise address", advertise);
  }

  public static String listenOr(String requested, String fallback) {
    return requested.isEmpty() || requested.equals(STANDARD_LISTEN) ? fallback : requested;
  }

  String listenFor(String requested) {
    return listenOr(requested, listen);
  }

  String advertiseFor(String requested) {
    return requested.isEmpty() ? advertise : requested;
  }

  /**
   * Returns a node's listen, advertise and data path addresses, with defaults for unset ones and an
   * empty manager list.
   */
  public NodeDirectory.State resolve(String listenAddr, String advertiseAddr, String dataPathAddr) {
    requireSpecific(advertiseAddr, dataPathAddr);
    String listenText = listenFor(listenAddr);
    String advertised =
        NodeAddresses.advertise(advertiseFor(advertiseAddr), NodeAddresses.listen(listenText));
    NodeDirectory.State state =
        new NodeDirectory.State(
            listenText, advertised, NodeAddresses.dataPath(dataPathAddr, advertised), List.of());
    return AddressMonitor.now().chosen(state, advertiseFor(advertiseAddr), dataPathAddr);
  }

  /**
   * Returns {@code before} with new addresses. An empty {@code advertiseAddr} keeps the old value.
   * So does an empty {@code dataPathAddr}, unless the data path address is the old advertise
   * address, or the machine has lost it.
   */
  public static NodeDirectory.State change(
      NodeDirectory.State before, String listenText, String advertiseAddr, String dataPathAddr) {
    requireSpecific(advertiseAddr, dataPathAddr);
    InetSocketAddress listen = NodeAddresses.listen(listenText);
    String advertise =
        advertiseAddr.isEmpty()
            ? before.advertise()
            : NodeAddresses.advertise(advertiseAddr, listen);
    AddressMonitor monitor = AddressMonitor.now();
    NodeDirectory.State after =
        new NodeDirectory.State(
            listenText,
            advertise,
            dataPathAddr.isEmpty()
                ? monitor.dataPathAfter(before, advertise)
                : NodeAddresses.dataPath(dataPathAddr, advertise),
            before.managers(),
            before.origins());
    return monitor.changed(after, advertiseAddr, dataPathAddr);
  }

  /** Replaces the lost addresses that the node would follow once it has a session. */
  public static NodeDirectory.State followed(NodeDirectory.State state) {
    return AddressMonitor.now().followed(state, false);
  }

  /**
   * Returns the addresses that Docker Engine used, with a record of those that follow their
   * interface.
   */
  public static NodeDirectory.State adopted(NodeDirectory.State state) {
    return AddressMonitor.now().adopted(state);
  }

  static void requireSpecific(String advertiseAddr, String dataPathAddr) {
    var _ = AddressRules.specific("AdvertiseAddr", "advertise address", advertiseAddr);
    var _ = AddressRules.specific("DataPathAddr", "data path address", dataPathAddr);
  }
}
