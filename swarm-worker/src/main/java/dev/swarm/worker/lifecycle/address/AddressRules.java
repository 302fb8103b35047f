package dev.swarm.worker.lifecycle.address;

import dev.swarm.core.net.HostPort;
import dev.swarm.core.net.Subnet;
import dev.swarm.worker.api.InvalidRequestException;
import java.util.List;
import java.util.Set;

/**
 * Validates the addresses, VXLAN port and address pools given to {@code swarm init} or {@code
 * join}, without resolving names.
 */
public final class AddressRules {
  private static final int SUBNET_SIZE_DEFAULT = 24;
  private static final int SUBNET_SIZE_MAX = 29;
  private static final int DATA_PATH_PORT_MIN = 1024;
  private static final int DATA_PATH_PORT_MAX = 49151;

  private static final Set<String> UNSPECIFIED = Set.of("0.0.0.0", "::");

  private AddressRules() {}

  public static String require(String field, String address) {
    if (address.isBlank()) {
      throw new InvalidRequestException("invalid " + field + " \"\": invalid empty address");
    }
    return optional(field, address);
  }

  public static String optional(String field, String address) {
    var _ = parse(field, address);
    return address;
  }

  /** Validates an address that other nodes connect to, rejecting wildcards such as 0.0.0.0. */
  public static String specific(String field, String what, String address) {
    if (UNSPECIFIED.contains(parse(field, address).host())) {
      throw new InvalidRequestException(
          what + " must be a non-zero IP address or network interface (with optional port number)");
    }
    return address;
  }

  private static HostPort parse(String field, String address) {
    try {
      return HostPort.parse(address, HostPort.SWARM_PORT);
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException(
          "invalid " + field + " \"" + HostPort.excerpt(address) + "\": it " + e.getMessage());
    }
  }

  public static void requireDataPathPort(int port) {
    if (port != 0 && (port < DATA_PATH_PORT_MIN || port > DATA_PATH_PORT_MAX)) {
      throw new InvalidRequestException(
          "Datapath port number is not in valid range (1024-49151) : " + port);
    }
  }

  public static void requirePool(List<String> pool, int subnetSize) {
    int size = subnetSize == 0 ? SUBNET_SIZE_DEFAULT : subnetSize;
    if (!pool.isEmpty() && size > SUBNET_SIZE_MAX) {
      throw new InvalidRequestException("subnet size is out of range: " + size);
    }
    for (String network : pool) {
      Subnet block =
          Subnet.parse(network)
              .filter(Subnet::isIpv4)
              .orElseThrow(() ->
                  new InvalidRequestException(
                      "invalid CIDR: \""
                          + network
                          + "\" in DefaultAddrPool, expected as in 10.0.0.0/8"));
      if (size < block.bits()) {
        throw new InvalidRequestException(
            "invalid CIDR: \"" + network + "\". Subnet size is too small for pool: " + size);
      }
    }
  }
}
