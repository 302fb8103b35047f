package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.worker.network.plugin.EngineEndpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The attachment of a container to one of the local engine's networks.
 *
 * @param network the network's name in the engine
 * @param predefined whether the network is built in, such as {@code host}
 * @param address the IP that the cluster allocated; empty on node-local networks
 * @param resolver the DNS server for the network; empty if the engine resolves names
 * @param nameservers the resolver's upstream servers; empty for its defaults
 * @param driverOptions the attachment's options for the network's driver
 * @param gateway whether the container's default route must use this network, although another of
 *     its networks has a gateway too
 */
public record ContainerNetwork(
    String network,
    boolean predefined,
    String address,
    Optional<Ipv4> resolver,
    List<String> nameservers,
    Map<String, String> driverOptions,
    boolean gateway) {

  public ContainerNetwork {
    nameservers = List.copyOf(nameservers);
    driverOptions = Map.copyOf(driverOptions);
  }

  public ContainerNetwork(
      String network,
      boolean predefined,
      String address,
      Optional<Ipv4> resolver,
      List<String> nameservers) {
    this(network, predefined, address, resolver, nameservers, Map.of(), false);
  }

  static ContainerNetwork local(String network, boolean predefined) {
    return new ContainerNetwork(network, predefined, "", Optional.empty(), List.of());
  }

  /** Returns an attachment to an overlay network, with the address that the cluster allocated. */
  static ContainerNetwork at(String network, String address) {
    return new ContainerNetwork(network, false, address, Optional.empty(), List.of());
  }

  ContainerNetwork on(String otherNetwork) {
    return new ContainerNetwork(
        otherNetwork, predefined, address, resolver, nameservers, driverOptions, gateway);
  }

  ContainerNetwork resolvedBy(Ipv4 node, List<String> otherNames) {
    return new ContainerNetwork(
        network, predefined, address, Optional.of(node), otherNames, driverOptions, gateway);
  }

  ContainerNetwork withOptions(Map<String, String> options) {
    return new ContainerNetwork(
        network, predefined, address, resolver, nameservers, options, gateway);
  }

  ContainerNetwork asGateway() {
    return new ContainerNetwork(
        network, predefined, address, resolver, nameservers, driverOptions, true);
  }

  boolean isHost() {
    return predefined && network.equals("host");
  }

  /** Returns this attachment as the Engine API's {@code EndpointSettings} JSON. */
  ObjectNode endpoint() {
    ObjectNode endpoint = EngineApi.JSON.createObjectNode();
    if (!address.isEmpty()) {
      endpoint.putObject("IPAMConfig").put("IPv4Address", address);
    }
    if (!driverOptions.isEmpty()) {
      endpoint.set("DriverOpts", ContainerCreateRequest.object(driverOptions));
    }
    if (gateway) {
      endpoint.put("GwPriority", 1);
    }
    if (resolver.isPresent()) {
      EngineEndpoint.putNameservers(endpoint, nameservers);
    }
    return endpoint;
  }
}
