package dev.swarm.worker.network.plugin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.network.view.Ipv4Prefix;

/**
 * The IPAM driver for overlay networks. The swarm's managers allocate all addresses, so it only
 * confirms requested ones and allocates none.
 */
final class IpamDriver {
  private static final String SPACE = "swarm";
  private static final String PURPOSE = "RequestAddressType";
  private static final String GATEWAY = "com.docker.network.gateway";

  /** The command that error messages suggest, with the daemon's default socket. */
  private static final String CLIENT = "docker -H unix:///var/run/swarm.sock";

  static final String NETWORKS_COME_FROM_THE_SWARM =
      "cannot create a network with the driver 'swarm' directly in Docker Engine:"
          + " create an overlay network through the swarm daemon's socket, for example with"
          + " '"
          + CLIENT
          + " network create -d overlay --attachable NAME'";

  private static final String ADDRESSES_COME_FROM_THE_SWARM =
      "the swarm assigns the addresses of this network: run or connect the container through the"
          + " swarm daemon's socket, for example with '"
          + CLIENT
          + " run'";

  ObjectNode addressSpaces() {
    return answer().put("LocalDefaultAddressSpace", SPACE).put("GlobalDefaultAddressSpace", SPACE);
  }

  /**
   * Accepts the subnet that Docker Engine requests, and returns it as the pool ID, so nothing is
   * stored.
   */
  ObjectNode requestPool(PluginRequest call) {
    if (call.fields().path("V6").asBoolean()) {
      throw new PluginCallException("swarm networks do not support IPv6 yet");
    }
    if (call.text("Pool").isEmpty()) {
      throw new PluginCallException(NETWORKS_COME_FROM_THE_SWARM);
    }
    String pool = PluginRequest.prefix("Pool", call.text("Pool")).subnet().toString();
    return answer().put("PoolID", pool).put("Pool", pool);
  }

  ObjectNode requestAddress(PluginRequest call) {
    Ipv4Prefix pool = PluginRequest.prefix("PoolID", call.text("PoolID"));
    String asked = call.text("Address");
    if (asked.isEmpty()) {
      throw new PluginCallException(
          PluginRequest.text(call.fields().path("Options"), PURPOSE).equals(GATEWAY)
              ? NETWORKS_COME_FROM_THE_SWARM
              : ADDRESSES_COME_FROM_THE_SWARM);
    }
    Ipv4Prefix address = PluginRequest.prefix("Address", asked);
    if (!pool.contains(address.address())) {
      throw new PluginCallException(asked + " is not in the network's subnet " + pool);
    }
    return answer().put("Address", new Ipv4Prefix(address.address(), pool.length()).toString());
  }

  private static ObjectNode answer() {
    return JsonNodeFactory.instance.objectNode();
  }
}
