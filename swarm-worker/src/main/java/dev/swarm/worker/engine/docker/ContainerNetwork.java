package dev.swarm.worker.engine.docker;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.network.Ipv4;
import dev.swarm.worker.network.plugin.EngineEndpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Attachment of a container to one of its engine's networks.
 *
 * @param network the name that the engine knows it by
 * @param predefined the engine has the network by itself
 * @param address what the cluster gave; empty on networks that every node has for itself, which
 *     choose themselves
 * @param resolver who knows the network's names; none where the engine does
 * @param nameservers that the resolver is to ask for other names; its own if there are none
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

  /** An attachment without options. */
  public ContainerNetwork(
      String network,
      boolean predefined,
      String address,
      Optional<Ipv4> resolver,
      List<String> nameservers) {
    this(network, predefined, address, resolver, nameservers, Map.of(), false);
  }

  /** Of a network that the engine has all to itself. */
  static ContainerNetwork local(String network, boolean predefined) {
    return new ContainerNetwork(network, predefined, "", Optional.empty(), List.of());
  }

  /** Of a network of the cluster, at an address that the cluster gave. */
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

  /** Whether this is the host's own network, to which a container cannot be connected. */
  boolean isHost() {
    return predefined && network.equals("host");
  }

  /** The endpoint as the engine is asked for it. */
  ObjectNode endpoint() {
    ObjectNode endpoint = EngineApi.JSON.createObjectNode();
    if (!address.isEmpty()) {
      endpoint.putObject("IPAMConfig").put("IPv4Address", address);
    }
    if (!driverOptions.isEmpty()) {
      endpoint.set("DriverOpts", ContainerRequest.object(driverOptions));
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
