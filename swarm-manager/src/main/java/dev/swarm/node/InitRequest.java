package dev.swarm.node;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.NodeSpec;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The options of {@code swarm init}. An address is a host or an interface name. The listen and
 * advertise addresses may include a port.
 *
 * @param listenAddr empty or {@code 0.0.0.0:2377} for the node's default
 * @param advertiseAddr empty for the node's default, or else a non-wildcard listen address, or else
 *     the machine's only address
 * @param dataPathAddr the address for overlay traffic; empty for the advertised address
 * @param dataPathPort the VXLAN port; 0 for the default
 * @param forceNewCluster makes a manager the only one of its cluster, after a loss of quorum
 * @param settings changes the default cluster spec, or the current one of a forced cluster
 * @param autoLock whether managers need the unlock key after a restart
 * @param defaultAddrPool the address pools for overlay networks, in CIDR notation
 * @param subnetSize the prefix length of subnets from the pools; 0 for the default
 */
@PublicApi
public record InitRequest(
    String listenAddr,
    String advertiseAddr,
    String dataPathAddr,
    int dataPathPort,
    boolean forceNewCluster,
    UnaryOperator<ClusterSpec> settings,
    boolean autoLock,
    NodeSpec.Availability availability,
    List<String> defaultAddrPool,
    int subnetSize) {
  public InitRequest {
    Arguments.notNull(
        "listenAddr",
        listenAddr,
        "advertiseAddr",
        advertiseAddr,
        "dataPathAddr",
        dataPathAddr,
        "settings",
        settings,
        "availability",
        availability,
        "defaultAddrPool",
        defaultAddrPool);
    defaultAddrPool = List.copyOf(defaultAddrPool);
  }

  /** A request with this advertise address and the defaults for all other options. */
  public static InitRequest of(String advertiseAddr) {
    Arguments.notNull("advertiseAddr", advertiseAddr);
    return new InitRequest(
        "",
        advertiseAddr,
        "",
        0,
        false,
        UnaryOperator.identity(),
        false,
        NodeSpec.Availability.ACTIVE,
        List.of(),
        0);
  }

  /** Sets {@code --data-path-addr} and {@code --data-path-port}. */
  public InitRequest withDataPath(String address, int port) {
    Arguments.notNull("address", address);
    return new InitRequest(
        listenAddr,
        advertiseAddr,
        address,
        port,
        forceNewCluster,
        settings,
        autoLock,
        availability,
        defaultAddrPool,
        subnetSize);
  }

  /** Sets {@code --force-new-cluster}. */
  public InitRequest withForceNewCluster() {
    return new InitRequest(
        listenAddr,
        advertiseAddr,
        dataPathAddr,
        dataPathPort,
        true,
        settings,
        autoLock,
        availability,
        defaultAddrPool,
        subnetSize);
  }

  /** Sets the function that edits the cluster spec during init. */
  public InitRequest withSettings(UnaryOperator<ClusterSpec> change) {
    Arguments.notNull("change", change);
    return new InitRequest(
        listenAddr,
        advertiseAddr,
        dataPathAddr,
        dataPathPort,
        forceNewCluster,
        change,
        autoLock,
        availability,
        defaultAddrPool,
        subnetSize);
  }

  /** Sets {@code --autolock}. */
  public InitRequest withAutoLock() {
    return new InitRequest(
        listenAddr,
        advertiseAddr,
        dataPathAddr,
        dataPathPort,
        forceNewCluster,
        settings,
        true,
        availability,
        defaultAddrPool,
        subnetSize);
  }

  /** Sets {@code --availability}. */
  public InitRequest withAvailability(NodeSpec.Availability initial) {
    Arguments.notNull("initial", initial);
    return new InitRequest(
        listenAddr,
        advertiseAddr,
        dataPathAddr,
        dataPathPort,
        forceNewCluster,
        settings,
        autoLock,
        initial,
        defaultAddrPool,
        subnetSize);
  }

  /** Sets {@code --default-addr-pool} and {@code --default-addr-pool-mask-length}. */
  public InitRequest withAddressPools(List<String> pools, int prefixLength) {
    Arguments.notNull("pools", pools);
    return new InitRequest(
        listenAddr,
        advertiseAddr,
        dataPathAddr,
        dataPathPort,
        forceNewCluster,
        settings,
        autoLock,
        availability,
        pools,
        prefixLength);
  }
}
