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
 * @param internal whether the plugin, and not the engine, withholds a route to the outside
 */
public record EngineNetwork(String network, Optional<Ipv4> gateway, boolean internal) {
  /** The driver option that holds the network's ID in the swarm. */
  public static final String NETWORK = "dev.swarm.network";

  /** The driver option that holds this node's address, if it is the containers' default gateway. */
  public static final String GATEWAY = "dev.swarm.gateway";

  /** The driver option that is {@code true} if the network is {@link #internal}. */
  public static final String INTERNAL = "dev.swarm.internal";

  /** An older daemon cannot read a record with this key, and so cannot open that network. */
  private static final String INTERNAL_KEY = "internalNetwork";

  JsonNode write() {
    var json =
        JsonNodeFactory.instance.objectNode().put(internal ? INTERNAL_KEY : "network", network);
    gateway.ifPresent(address -> json.put("gateway", address.toString()));
    return json;
  }

  static EngineNetwork read(JsonNode json) {
    boolean internal = json.has(INTERNAL_KEY);
    return new EngineNetwork(
        json.required(internal ? INTERNAL_KEY : "network").textValue(),
        Optional.ofNullable(json.get("gateway")).map(address -> Ipv4.of(address.textValue())),
        internal);
  }
}
