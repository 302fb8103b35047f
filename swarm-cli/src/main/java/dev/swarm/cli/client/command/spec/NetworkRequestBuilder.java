package dev.swarm.cli.client.command.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.text.InvalidValueException;
import dev.swarm.core.text.TextSplitter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Builds the Engine API's request from the flags of {@code network create}. */
public final class NetworkRequestBuilder {
  /** A subnet and its IPAM settings: IP range, gateway and auxiliary addresses. */
  private static final class IpamPool {
    private final Subnet subnet;
    private final ObjectNode config = Json.object();

    IpamPool(Subnet subnet) {
      this.subnet = subnet;
      config.put("Subnet", subnet.text());
    }
  }

  private NetworkRequestBuilder() {}

  public static List<Flag> flags() {
    return List.of(
        Flag.value("driver", "string", "Driver of the network (default \"overlay\")")
            .withLetter('d'),
        Flag.list("opt", "map", "Network driver options (\"key=value\")").withLetter('o'),
        Flag.list("label", "list", "Network labels (\"key=value\")"),
        Flag.toggle("internal", "Block external access from the network"),
        Flag.toggle("ipv4", "Assign IPv4 addresses (default true)"),
        Flag.toggle("ipv6", "Assign IPv6 addresses (not on overlay networks)"),
        Flag.toggle("attachable", "Allow standalone containers to attach"),
        Flag.toggle("ingress", "Create the ingress network for the routing mesh"),
        Flag.value("scope", "string", "Scope of the network (\"swarm\", \"local\")"),
        Flag.toggle(
            "config-only", "Create a configuration-only network for use with --config-from"),
        Flag.value("config-from", "string", "Network to copy the configuration from"),
        Flag.value(
            "ipam-driver", "string", "IP address management (IPAM) driver (default \"default\")"),
        Flag.list("ipam-opt", "map", "IPAM driver options (\"key=value\")"),
        Flag.list("subnet", "cidr", "Subnet (\"10.0.9.0/24\")"),
        Flag.list("ip-range", "cidr", "Range within a subnet to allocate addresses from"),
        Flag.list("gateway", "ip", "Gateway address of a subnet"),
        Flag.list(
            "aux-address",
            "map",
            "Addresses to reserve for the network driver (\"router=10.0.9.2\")"));
  }

  public static ObjectNode create(ParsedFlags parsedFlags, String name) {
    ObjectNode spec = Json.object().put("Name", name).put("CheckDuplicate", true);
    String driver = parsedFlags.text("driver");
    spec.put("Driver", driver.isEmpty() ? defaultDriver(parsedFlags) : driver);
    JsonFieldEditor.setText(spec, "Scope", parsedFlags.text("scope"));
    if (parsedFlags.has("ipv4")) {
      spec.put("EnableIPv4", parsedFlags.on("ipv4"));
    }
    if (parsedFlags.has("ipv6")) {
      spec.put("EnableIPv6", parsedFlags.on("ipv6"));
    }
    spec.set("IPAM", ipam(parsedFlags));
    spec.put("Internal", parsedFlags.on("internal"))
        .put("Attachable", parsedFlags.on("attachable"))
        .put("Ingress", parsedFlags.on("ingress"))
        .put("ConfigOnly", parsedFlags.on("config-only"));
    if (!parsedFlags.text("config-from").isEmpty()) {
      spec.putObject("ConfigFrom").put("Network", parsedFlags.text("config-from"));
    }
    ObjectNode options = spec.putObject("Options");
    pairs(parsedFlags, "opt").forEach(options::put);
    ObjectNode labels = spec.putObject("Labels");
    TextSplitter.map(parsedFlags.values("label", FlagValueParsers::label)).forEach(labels::put);
    return spec;
  }

  /**
   * Returns the default driver. A config-only network is node-local, so it cannot be an overlay.
   */
  private static String defaultDriver(ParsedFlags parsedFlags) {
    return parsedFlags.on("config-only") ? "bridge" : "overlay";
  }

  private static Map<String, String> pairs(ParsedFlags parsedFlags, String name) {
    return TextSplitter.map(parsedFlags.values(name, NetworkRequestBuilder::pair));
  }

  private static String pair(String text) {
    if (TextSplitter.pair(text).key().isBlank()) {
      throw new InvalidValueException("KEY=VALUE", text);
    }
    return text;
  }

  private static ObjectNode ipam(ParsedFlags parsedFlags) {
    List<IpamPool> pools = pools(parseList(parsedFlags, "subnet", NetworkRequestBuilder::subnet));
    List<Subnet> ranges = parseList(parsedFlags, "ip-range", NetworkRequestBuilder::subnet);
    List<Subnet> gateways = parseList(parsedFlags, "gateway", NetworkRequestBuilder::address);
    if (pools.size() < ranges.size() || pools.size() < gateways.size()) {
      throw UsageError.conflict(
          "too few --subnet flags: each --ip-range and each --gateway needs its own --subnet");
    }
    ranges.forEach(range -> assignToSubnet(pools, range, "IPRange", "range"));
    gateways.forEach(gateway -> assignToSubnet(pools, gateway, "Gateway", "gateway"));
    parsedFlags.values("aux-address", NetworkRequestBuilder::auxiliary);
    pairs(parsedFlags, "aux-address").forEach((name, text) -> auxiliary(pools, name, text));
    ObjectNode ipam = Json.object();
    String driver = parsedFlags.text("ipam-driver");
    ipam.put("Driver", driver.isEmpty() ? "default" : driver);
    ObjectNode options = ipam.putObject("Options");
    pairs(parsedFlags, "ipam-opt").forEach(options::put);
    ipam.putArray("Config").addAll(pools.stream().map(ipamPool -> ipamPool.config).toList());
    return ipam;
  }

  private static Subnet subnet(String text) {
    return Subnet.parse(text)
        .orElseThrow(() -> new InvalidValueException("a subnet such as 10.0.0.0/24", text));
  }

  private static Subnet address(String text) {
    return Subnet.single(text).orElseThrow(() -> new InvalidValueException("an IP address", text));
  }

  /** Parses all values of a repeatable flag, each of which may be a comma-separated list. */
  private static List<Subnet> parseList(
      ParsedFlags parsedFlags, String name, Function<String, Subnet> reader) {
    List<Subnet> all = new ArrayList<>();
    parsedFlags
        .values(name, text -> TextSplitter.csv(text).stream().map(reader).toList())
        .forEach(all::addAll);
    return all;
  }

  private static List<IpamPool> pools(List<Subnet> subnets) {
    Map<String, IpamPool> pools = new LinkedHashMap<>();
    for (Subnet subnet : subnets) {
      for (IpamPool ipamPool : pools.values()) {
        if (ipamPool.subnet.overlaps(subnet)) {
          throw UsageError.conflict(
              "--subnet " + ipamPool.subnet.text() + " and " + subnet.text() + " overlap");
        }
      }
      pools.put(subnet.text(), new IpamPool(subnet));
    }
    return List.copyOf(pools.values());
  }

  private static void assignToSubnet(
      List<IpamPool> pools, Subnet value, String field, String noun) {
    ObjectNode config = matching(pools, value, noun).config;
    if (config.has(field)) {
      throw UsageError.conflict(
          "cannot configure multiple "
              + noun
              + "s ("
              + value.text()
              + ", "
              + config.path(field).asText()
              + ") for the same subnet ("
              + config.path("Subnet").asText()
              + ")");
    }
    config.put(field, value.text());
  }

  private static Subnet auxiliary(String text) {
    TextSplitter.Pair pair = TextSplitter.pair(text);
    if (pair.key().isBlank() || !FlagValueParsers.isIp(pair.value())) {
      throw new InvalidValueException("NAME=IP, as in router=10.0.0.2", text);
    }
    return address(pair.value());
  }

  private static void auxiliary(List<IpamPool> pools, String name, String text) {
    IpamPool ipamPool = matching(pools, address(text), "aux-address");
    JsonFieldEditor.child(ipamPool.config, "AuxiliaryAddresses").put(name, text);
  }

  private static IpamPool matching(List<IpamPool> pools, Subnet value, String noun) {
    for (IpamPool ipamPool : pools) {
      if (ipamPool.subnet.contains(value)) {
        return ipamPool;
      }
    }
    throw UsageError.conflict("no --subnet contains " + noun + " " + value.text());
  }
}
