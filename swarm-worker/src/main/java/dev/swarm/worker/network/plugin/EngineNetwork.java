package dev.swarm.worker.network.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.core.network.view.Ipv4;
import java.util.Optional;

/**
 * The engine's local network that represents one of the swarm's overlay networks.
 *
 * @param network the network's ID in the swarm
 * @param gateway the containers' default gateway, if that is this node
 */
public record EngineNetwork(String network, Optional<Ipv4> gateway) {
  /** The driver option that holds the network's ID in the swarm. */
  public static final String NETWORK = "dev.swarm.network";

  /** The driver option that holds this node's address, if it is the containers' default gateway. */
  public static final String GATEWAY = "dev.swarm.gateway";

  JsonNode write() {
    var json = JsonNodeFactory.instance.objectNode().put("network", network);
    gateway.ifPresent(address -> json.put("gateway", address.toString()));
    return json;
  }

  static EngineNetwork read(JsonNode json) {
    return new EngineNetwork(
        json.required("network").textValue(),
        Optional.ofNullable(json.get("gateway")).map(address -> Ipv4.of(address.textValue())));
  }
}
