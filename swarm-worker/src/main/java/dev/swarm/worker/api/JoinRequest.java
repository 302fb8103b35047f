package dev.swarm.worker.api;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.NodeSpec;
import java.util.List;

/**
 * The options of {@code swarm join}. An address is a host or an interface name, with an optional
 * port.
 *
 * @param listenAddr where the node listens as a manager; empty or {@code 0.0.0.0:2377} for the
 *     node's default
 * @param advertiseAddr empty for the node's default, or else the source address towards the manager
 * @param dataPathAddr the address for overlay traffic; empty for the advertised address
 * @param remoteAddrs the managers to try, at least one
 * @param joinToken a secret, which also selects the role
 */
@PublicApi
public record JoinRequest(
    String listenAddr,
    String advertiseAddr,
    String dataPathAddr,
    List<String> remoteAddrs,
    String joinToken,
    NodeSpec.Availability availability) {
  public JoinRequest {
    Arguments.notNull(
        "listenAddr",
        listenAddr,
        "advertiseAddr",
        advertiseAddr,
        "dataPathAddr",
        dataPathAddr,
        "remoteAddrs",
        remoteAddrs,
        "joinToken",
        joinToken,
        "availability",
        availability);
    remoteAddrs = List.copyOf(remoteAddrs);
  }

  /** A request with the default addresses and availability. */
  public static JoinRequest of(String joinToken, String... managers) {
    Arguments.notNull("joinToken", joinToken, "managers", managers);
    return new JoinRequest("", "", "", List.of(managers), joinToken, NodeSpec.Availability.ACTIVE);
  }

  /** Sets {@code --advertise-addr}. */
  public JoinRequest withAdvertiseAddr(String address) {
    Arguments.notNull("address", address);
    return new JoinRequest(listenAddr, address, dataPathAddr, remoteAddrs, joinToken, availability);
  }

  /** Sets {@code --data-path-addr}. */
  public JoinRequest withDataPathAddr(String address) {
    Arguments.notNull("address", address);
    return new JoinRequest(
        listenAddr, advertiseAddr, address, remoteAddrs, joinToken, availability);
  }

  /** Sets {@code --availability}. */
  public JoinRequest withAvailability(NodeSpec.Availability initial) {
    Arguments.notNull("initial", initial);
    return new JoinRequest(
        listenAddr, advertiseAddr, dataPathAddr, remoteAddrs, joinToken, initial);
  }

  @Override
  public String toString() {
    return "JoinRequest[remoteAddrs=" + remoteAddrs + ", listenAddr=" + listenAddr + "]";
  }
}
