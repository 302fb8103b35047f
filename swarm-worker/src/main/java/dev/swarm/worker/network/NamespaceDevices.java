package dev.swarm.worker.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.network.kernel.KernelNames;
import dev.swarm.core.network.kernel.Link;
import dev.swarm.core.network.kernel.Namespace;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.MacAddress;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The daemon's network devices in one namespace, parsed from {@code ip -j -d address}.
 *
 * @param vethPairs each device's interface index and that of its veth peer, by name
 */
record NamespaceDevices(SortedMap<String, VethIndexes> vethPairs) {
  static final NamespaceDevices NONE = new NamespaceDevices(new TreeMap<>());

  record VethIndexes(int number, int other) {}

  static NamespaceDevices read(JsonNode answer, Namespace.Builder into) {
    SortedMap<String, VethIndexes> vethPairs = new TreeMap<>();
    for (JsonNode device : answer) {
      String name = device.path("ifname").asText();
      if (!isManaged(name)) {
        continue;
      }
      into.links.put(name, link(name, device));
      vethPairs.put(
          name, new VethIndexes(device.path("ifindex").asInt(), device.path("link_index").asInt()));
      for (JsonNode address : device.path("addr_info")) {
        if (address.path("family").asText().equals("inet")) {
          Ipv4.parse(address.path("local").asText())
              .map(local -> new Ipv4Prefix(local, address.path("prefixlen").asInt()))
              .ifPresent(held -> into.addresses.add(new Namespace.LinkAddress(name, held)));
        }
      }
    }
    return new NamespaceDevices(vethPairs);
  }

  private static boolean isManaged(String name) {
    return switch (name) {
      case KernelNames.BRIDGE,
          KernelNames.TUNNEL,
          KernelNames.HOST_UPLINK,
          KernelNames.INNER_UPLINK ->
          true;
      default -> name.startsWith(KernelNames.PORT_PREFIX);
    };
  }

  private static Link link(String name, JsonNode device) {
    JsonNode info = device.path("linkinfo");
    boolean up = false;
    for (JsonNode flag : device.path("flags")) {
      up |= flag.asText().equals("UP");
    }
    return new Link(
        kind(name, info),
        device.path("mtu").asInt(),
        MacAddress.parse(device.path("address").asText()),
        device.path("master").asText(""),
        port(info),
        up);
  }

  private static Link.Port port(JsonNode info) {
    if (!info.path("info_slave_kind").asText().equals("bridge")) {
      return Link.Port.NONE;
    }
    JsonNode port = info.path("info_slave_data");
    return new Link.Port(
        port.path("learning").asBoolean(),
        port.path("flood").asBoolean(),
        port.path("hairpin").asBoolean());
  }

  private static Link.Kind kind(String name, JsonNode info) {
    JsonNode data = info.path("info_data");
    return switch (info.path("info_kind").asText()) {
      case "bridge" -> new Link.Bridge();
      case "vxlan" ->
          IpAddress.parse(data.path(data.has("local6") ? "local6" : "local").asText())
              .<Link.Kind>map(local ->
                  data.path("learning").asBoolean() || !data.path("proxy").asBoolean()
                      ? new Link.Other()
                      : new Link.Vxlan(data.path("id").asInt(), local, data.path("port").asInt()))
              .orElse(new Link.Other());
      case "veth" ->
          name.startsWith(KernelNames.PORT_PREFIX) ? new Link.Veth("") : new Link.Other();
      default -> new Link.Other();
    };
  }
}
