package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.net.Subnet;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.NetworkSpec;
import java.util.List;

/**
 * Builds the IPAM and driver settings of the Engine API request that creates a node-local network.
 */
final class LocalNetworkRequestBuilder {
  private LocalNetworkRequestBuilder() {}

  static ObjectNode of(NetworkSpec spec) {
    ObjectNode body = EngineApi.JSON.createObjectNode();
    body.put("EnableIPv6", spec.getIpv6Enabled());
    body.set("Options", ContainerCreateRequest.object(spec.getDriverConfig().getOptionsMap()));
    ObjectNode ipam = body.putObject("IPAM").put("Driver", "default");
    if (spec.getIpam().getDriver().getOptionsCount() > 0) {
      ipam.set(
          "Options", ContainerCreateRequest.object(spec.getIpam().getDriver().getOptionsMap()));
    }
    ArrayNode subnets = ipam.putArray("Config");
    for (IPAMConfig config : spec.getIpam().getConfigsList()) {
      ObjectNode subnet = subnet(config);
      if (config.getReservedCount() > 0) {
        subnet.set("AuxiliaryAddresses", ContainerCreateRequest.object(config.getReservedMap()));
      }
      subnets.add(subnet);
    }
    return body;
  }

  /**
   * Copies a config-only network's settings into a create request. A {@code ConfigFrom} reference
   * would make Docker Engine reject the labels that identify swarm networks.
   */
  static ObjectNode copyOf(JsonNode configOnly) {
    return configOnly
        .<ObjectNode>deepCopy()
        .retain(List.of("EnableIPv4", "EnableIPv6", "IPAM", "Options", "Labels"));
  }

  static ObjectNode subnet(IPAMConfig config) {
    ObjectNode subnet = EngineApi.JSON.createObjectNode();
    // Docker Engine 25 and later reject a subnet with host bits.
    String given = config.getSubnet();
    subnet.put("Subnet", Subnet.parse(given).map(Subnet::prefix).orElse(given));
    ContainerCreateRequest.text(subnet, "Gateway", config.getGateway());
    ContainerCreateRequest.text(subnet, "IPRange", config.getRange());
    return subnet;
  }
}
