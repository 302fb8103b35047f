package dev.swarm.cli.client.command.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.json.NetworkBodies.CreateOptions;
import dev.swarm.cli.json.NetworkJsonMappings;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.net.Subnet;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.IPAMOptions;
import docker.swarmkit.v1.NetworkSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Builds the Engine API's request from the flags of {@code network create}. */
public final class NetworkRequestBuilder {
  /** A subnet and its IPAM settings: IP range, gateway and auxiliary addresses. */
  private record IpamPool(Subnet subnet, IPAMConfig.Builder config) {}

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

  public static ObjectNode create(ParsedFlags flags, String name) {
    NetworkSpec.Builder spec =
        NetworkSpec.newBuilder()
            .setIpam(ipam(flags))
            .setIpv6Enabled(flags.on("ipv6"))
            .setInternal(flags.on("internal"))
            .setAttachable(flags.on("attachable"))
            .setIngress(flags.on("ingress"))
            .setNetwork(flags.text("config-from"));
    String driver = flags.text("driver");
    spec.getDriverConfigBuilder()
        .setName(driver.isEmpty() ? defaultDriver(flags) : driver)
        .putAllOptions(pairs(flags, "opt"));
    spec.getAnnotationsBuilder()
        .setName(name)
        .putAllLabels(TextSplitter.map(flags.values("label", FlagValueParsers::label)));
    CreateOptions options =
        new CreateOptions(
            /* checkDuplicate= */ true,
            flags.on("config-only"),
            flags.value("scope", text -> text),
            flags.value("ipv4", Boolean::valueOf),
            flags.value("ipv6", Boolean::valueOf));
    return NetworkJsonMappings.CREATE.write(spec.build()).setAll(RecordJson.write(options));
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

  private static IPAMOptions.Builder ipam(ParsedFlags parsedFlags) {
    List<IpamPool> pools = pools(parseList(parsedFlags, "subnet", NetworkRequestBuilder::subnet));
    List<Subnet> ranges = parseList(parsedFlags, "ip-range", NetworkRequestBuilder::subnet);
    List<Subnet> gateways = parseList(parsedFlags, "gateway", NetworkRequestBuilder::address);
    if (pools.size() < ranges.size() || pools.size() < gateways.size()) {
      throw UsageError.conflict(
          "too few --subnet flags: each --ip-range and each --gateway needs its own --subnet");
    }
    for (Subnet range : ranges) {
      IPAMConfig.Builder config = matching(pools, range, "range");
      config.setRange(once("range", range, config.getRange(), config));
    }
    for (Subnet gateway : gateways) {
      IPAMConfig.Builder config = matching(pools, gateway, "gateway");
      config.setGateway(once("gateway", gateway, config.getGateway(), config));
    }
    parsedFlags.values("aux-address", NetworkRequestBuilder::auxiliary);
    pairs(parsedFlags, "aux-address")
        .forEach(
            (name, text) -> matching(pools, address(text), "aux-address").putReserved(name, text));
    IPAMOptions.Builder ipam = IPAMOptions.newBuilder();
    String driver = parsedFlags.text("ipam-driver");
    ipam.getDriverBuilder()
        .setName(driver.isEmpty() ? "default" : driver)
        .putAllOptions(pairs(parsedFlags, "ipam-opt"));
    pools.forEach(pool -> ipam.addConfigs(pool.config));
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
      pools.put(
          subnet.text(), new IpamPool(subnet, IPAMConfig.newBuilder().setSubnet(subnet.text())));
    }
    return List.copyOf(pools.values());
  }

  /** Returns the text of {@code value} for a field of a subnet that must still be empty. */
  private static String once(String noun, Subnet value, String field, IPAMConfig.Builder config) {
    if (!field.isEmpty()) {
      throw UsageError.conflict(
          "cannot configure multiple %ss (%s, %s) for the same subnet (%s)"
              .formatted(noun, value.text(), field, config.getSubnet()));
    }
    return value.text();
  }

  private static Subnet auxiliary(String text) {
    TextSplitter.Pair pair = TextSplitter.pair(text);
    if (pair.key().isBlank() || !FlagValueParsers.isIp(pair.value())) {
      throw new InvalidValueException("NAME=IP, as in router=10.0.0.2", text);
    }
    return address(pair.value());
  }

  private static IPAMConfig.Builder matching(List<IpamPool> pools, Subnet value, String noun) {
    return pools.stream()
        .filter(pool -> pool.subnet.contains(value))
        .findFirst()
        .orElseThrow(() -> UsageError.conflict("no --subnet contains " + noun + " " + value.text()))
        .config;
  }
}
