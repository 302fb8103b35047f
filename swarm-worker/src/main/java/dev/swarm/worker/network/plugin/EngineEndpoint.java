package dev.swarm.worker.network.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.net.IpLiteral;
import dev.swarm.core.network.view.InterfaceName;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.network.view.PublishedPort.Transport;
import dev.swarm.worker.network.Outlet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A container's endpoint as the network plugin stores it, from CreateEndpoint until DeleteEndpoint.
 *
 * @param network the network's ID in the swarm
 * @param address the container's address on the network
 * @param suffix the unique suffix of its veth pair's names
 * @param ports the host ports that the daemon publishes for it; empty if the engine publishes them
 * @param nameservers the IP addresses of the container's configured DNS servers
 * @param interfaceName the name requested for the container's interface; empty for the default
 * @param localSubnets the subnets of the container's node-local networks; set only on ingress
 * @param underlayMtu the underlay MTU for which the veth pair was created; 0 if unknown
 */
public record EngineEndpoint(
    String network,
    Ipv4 address,
    String suffix,
    List<PublishedPort> ports,
    List<String> nameservers,
    String interfaceName,
    Sandbox sandbox,
    List<Ipv4Prefix> localSubnets,
    int underlayMtu) {
  private static final String NAMESERVERS = "dev.swarm.nameservers";
  private static final int NAMESERVERS_MAX = 3; // resolvers ignore further servers
  private static final String LOCAL_SUBNETS = "dev.swarm.local-subnets";
  private static final int LOCAL_SUBNETS_MAX = 13; // as many as fit into one option
  static final int SUFFIX_LENGTH = 9;

  public EngineEndpoint {
    ports = List.copyOf(ports);
    nameservers = List.copyOf(nameservers);
    localSubnets = List.copyOf(localSubnets);
  }

  public EngineEndpoint(
      String network,
      Ipv4 address,
      String suffix,
      List<PublishedPort> ports,
      List<String> nameservers) {
    this(network, address, suffix, ports, nameservers, "", Sandbox.NONE, List.of(), 0);
  }

  /** Creates an endpoint whose veth names end with a prefix of {@code id}, Docker's endpoint ID. */
  static EngineEndpoint of(String id, String network, Ipv4 address, PluginRequest call) {
    JsonNode options = call.fields().path("Options");
    return new EngineEndpoint(
        network,
        address,
        id.substring(0, SUFFIX_LENGTH),
        List.of(),
        nameservers(options),
        options.path(InterfaceName.OPTION).asText(),
        Sandbox.created(call),
        subnets(PluginRequest.text(options, LOCAL_SUBNETS)),
        0);
  }

  /** Returns the driver option that passes a container's node-local subnets to this plugin. */
  public static Map<String, String> localSubnetsOption(List<Ipv4Prefix> subnets) {
    return subnets.isEmpty() ? Map.of() : Map.of(LOCAL_SUBNETS, text(subnets));
  }

  private static String text(List<Ipv4Prefix> subnets) {
    return subnets.stream()
        .limit(LOCAL_SUBNETS_MAX)
        .map(Ipv4Prefix::toString)
        .collect(Collectors.joining(","));
  }

  private static List<Ipv4Prefix> subnets(String list) {
    return Stream.of(list.split(",")).flatMap(text -> Ipv4Prefix.parse(text).stream()).toList();
  }

  /**
   * Adds a container's DNS servers as a driver option, which the engine passes to this plugin.
   *
   * @param settings the engine's endpoint settings for an overlay network
   */
  public static void putNameservers(ObjectNode settings, List<String> nameservers) {
    if (!nameservers.isEmpty()) {
      settings
          .withObject("/DriverOpts")
          .put(NAMESERVERS, String.join(",", nameservers.stream().limit(NAMESERVERS_MAX).toList()));
    }
  }

  /** Returns the DNS servers that {@link #putNameservers} stored in the driver options. */
  static List<String> nameservers(JsonNode options) {
    String list = PluginRequest.text(options, NAMESERVERS);
    return list.isEmpty()
        ? List.of()
        : Stream.of(list.split(",")).filter(EngineEndpoint::isAddress).toList();
  }

  private static boolean isAddress(String text) {
    return IpLiteral.parse(text).filter(address -> !address.isAnyLocalAddress()).isPresent();
  }

  Outlet outlet() {
    return new Outlet(network, address, suffix, ports, localSubnets, underlayMtu);
  }

  EngineEndpoint withPorts(List<PublishedPort> next) {
    return new EngineEndpoint(
        network,
        address,
        suffix,
        next,
        nameservers,
        interfaceName,
        sandbox,
        localSubnets,
        underlayMtu);
  }

  EngineEndpoint withUnderlayMtu(int mtu) {
    return new EngineEndpoint(
        network, address, suffix, ports, nameservers, interfaceName, sandbox, localSubnets, mtu);
  }

  EngineEndpoint withSandbox(Sandbox next) {
    return new EngineEndpoint(
        network,
        address,
        suffix,
        ports,
        nameservers,
        interfaceName,
        next,
        localSubnets,
        underlayMtu);
  }

  JsonNode write() {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("network", network)
            .put("address", address.toString())
            .put("suffix", suffix)
            .put("interfaceName", interfaceName)
            .put("localSubnets", text(localSubnets))
            .put("underlayMtu", underlayMtu);
    ArrayNode list = json.putArray("ports");
    for (PublishedPort port : ports) {
      // Older versions fail on the field's absence, instead of opening the port on every address.
      String number = port.hostAddress().isPresent() ? "publishedOnAddress" : "published";
      ObjectNode written =
          list.addObject()
              .put("transport", port.transport().name())
              .put(number, port.published())
              .put("target", port.target());
      port.hostAddress().ifPresent(host -> written.put("hostAddress", host.toString()));
    }
    nameservers.forEach(json.putArray("nameservers")::add);
    json.set("sandbox", sandbox.write());
    return json;
  }

  static EngineEndpoint read(JsonNode json) {
    List<PublishedPort> ports = new ArrayList<>();
    for (JsonNode port : json.required("ports")) {
      Optional<Ipv4> host =
          Optional.ofNullable(port.get("hostAddress")).map(text -> Ipv4.of(text.textValue()));
      ports.add(
          new PublishedPort(
              Transport.valueOf(port.required("transport").textValue()),
              port.required(host.isPresent() ? "publishedOnAddress" : "published").intValue(),
              port.required("target").intValue(),
              host));
    }
    List<String> nameservers = new ArrayList<>();
    json.path("nameservers").forEach(server -> nameservers.add(server.textValue()));
    return new EngineEndpoint(
        json.required("network").textValue(),
        Ipv4.of(json.required("address").textValue()),
        json.required("suffix").textValue(),
        ports,
        nameservers,
        json.path("interfaceName").asText(),
        Sandbox.read(json.path("sandbox")),
        subnets(json.path("localSubnets").asText()),
        json.path("underlayMtu").asInt());
  }
}
