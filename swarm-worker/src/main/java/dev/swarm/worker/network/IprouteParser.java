package dev.swarm.worker.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.network.kernel.KernelNames;
import dev.swarm.core.network.kernel.Namespace;
import dev.swarm.core.network.kernel.Namespace.MarkRule;
import dev.swarm.core.network.kernel.Namespace.Neighbour;
import dev.swarm.core.network.kernel.Namespace.Route;
import dev.swarm.core.network.kernel.Namespace.RouteKey;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.MacAddress;
import java.util.Optional;

/**
 * Parses ARP entries, routes, routing rules and forwarding entries from iproute2's JSON output,
 * skipping those that the kernel creates itself.
 */
final class IprouteParser {
  private static final String ANYWHERE = "0.0.0.0/0";

  private IprouteParser() {}

  static void neighbours(JsonNode answer, Namespace.Builder into) {
    for (JsonNode row : answer) {
      Optional<Ipv4> address = Ipv4.parse(row.path("dst").asText());
      Optional<MacAddress> mac = MacAddress.parse(row.path("lladdr").asText());
      if (address.isPresent() && mac.isPresent()) {
        into.neighbours.put(new Neighbour(row.path("dev").asText(), address.get()), mac.get());
      }
    }
  }

  static void routes(JsonNode answer, Namespace.Builder into) {
    for (JsonNode row : answer) {
      String destination = row.path("dst").asText();
      Optional<Ipv4Prefix> to =
          Ipv4Prefix.parse(destination.equals("default") ? ANYWHERE : destination);
      Optional<Ipv4> gateway = Ipv4.parse(row.path("gateway").asText());
      int table = table(row.path("table").asText("main"));
      if (to.isPresent() && gateway.isPresent() && table > 0) {
        into.routes.put(
            new RouteKey(table, to.get()), new Route(gateway.get(), row.path("dev").asText()));
      }
    }
  }

  private static int table(String name) {
    return name.equals("main") ? RouteKey.MAIN : number(name, 10);
  }

  private static int number(String text, int radix) {
    try {
      return Integer.parseUnsignedInt(text, radix);
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  static void rules(JsonNode answer, Namespace.Builder into) {
    for (JsonNode row : answer) {
      String mark = row.path("fwmark").asText();
      if (row.path("priority").asInt() == KernelNames.RULE_PRIORITY && mark.startsWith("0x")) {
        into.rules.add(
            new MarkRule(number(mark.substring(2), 16), table(row.path("table").asText())));
      }
    }
  }

  /** Parses {@code bridge fdb show}, for both the bridge and the VXLAN device. */
  static void bridge(JsonNode answer, Namespace.Builder into) {
    for (JsonNode row : answer) {
      Optional<MacAddress> mac = MacAddress.parse(row.path("mac").asText());
      if (mac.isEmpty() || !row.path("state").asText().equals("static")) {
        continue;
      }
      Optional<IpAddress> node = IpAddress.parse(row.path("dst").asText());
      if (node.isPresent()) {
        into.tunnel.put(mac.get(), node.get());
      } else if (row.has("master")) {
        into.bridge.put(mac.get(), row.path("ifname").asText());
      }
    }
  }
}
