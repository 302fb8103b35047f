package dev.swarm.core.network.view;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The interface that had one of a node's addresses when the node began to use it. An address behind
 * NAT is never local and has no origin. The {@code host} parameters map each interface's name to
 * its usable addresses.
 *
 * @param follows whether the address was detected or named by interface, rather than given
 *     literally
 */
public record AddressOrigin(String device, boolean follows) {
  /** Returns empty if no interface has the address. */
  public static Optional<AddressOrigin> of(
      IpAddress address, boolean follows, Map<String, List<IpAddress>> host) {
    return host.entrySet().stream()
        .filter(device -> device.getValue().contains(address))
        .map(device -> new AddressOrigin(device.getKey(), follows))
        .findFirst();
  }

  public static boolean isLocal(IpAddress address, Map<String, List<IpAddress>> host) {
    return of(address, false, host).isPresent();
  }

  /** Returns the interface's only address of the same family as {@code former}, if it has one. */
  public Optional<IpAddress> successor(IpAddress former, Map<String, List<IpAddress>> host) {
    List<IpAddress> found =
        host.getOrDefault(device, List.of()).stream().filter(former::sameFamily).toList();
    return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
  }
}
