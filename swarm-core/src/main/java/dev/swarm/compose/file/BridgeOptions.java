package dev.swarm.compose.file;

import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.model.spec.PortSyntax;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Handles the options with which a file restricts a bridge network. An overlay network has none.
 *
 * @param networks the file's top-level {@code networks}
 */
public record BridgeOptions(Mapping networks) {
  public static final String PREFIX = "com.docker.network.bridge.";

  private static final String OPTIONS = "driver_opts";
  private static final String ADDRESS = PREFIX + "host_binding_ipv4";
  private static final String CONNECTIONS = PREFIX + "enable_icc";
  private static final String MASQUERADE = PREFIX + "enable_ip_masquerade";

  /** Gives the network's default address to each port of a service that has no address. */
  public Mapping bindPorts(Mapping service) {
    if (!service.has("ports") || service.has("network_mode")) {
      return service;
    }
    return defaultAddress(service)
        .map(address ->
            service.with(
                "ports",
                service.mappings("ports").stream()
                    .map(port -> lacksAddress(service, port) ? on(port, address) : port)
                    .toList()))
        .orElse(service);
  }

  private static Mapping on(Mapping port, String address) {
    return port.with("host_ip", address);
  }

  /** Describes the ports of a stack's service that would ignore their network's address. */
  List<String> unboundPorts(Mapping service) {
    return defaultAddress(service).stream()
        .flatMap(address ->
            service.mappings("ports").stream()
                .filter(port -> lacksAddress(service, port))
                .map(port ->
                    port.position()
                        .describe(
                            "a stack does not apply the network's option %s, so the port would open on all addresses; give the port the address %s, or remove the option"
                                .formatted(ADDRESS, address))))
        .distinct()
        .toList();
  }

  /** Describes the restrictions of a network that a swarm cannot apply. */
  List<String> unsupported(String name) {
    Mapping network = networks.child(name);
    Mapping options = network.child(OPTIONS);
    List<String> problems = new ArrayList<>();
    if (isOff(options, CONNECTIONS)) {
      problems.add(
          options
              .at(CONNECTIONS)
              .describe(
                  "the tasks on a network can always reach each other; remove the option, and give"
                      + " each service that must be isolated its own network"));
    }
    if (isOff(options, MASQUERADE) && !network.on("internal")) {
      problems.add(
          options
              .at(MASQUERADE)
              .describe(
                  "the tasks would have outbound access; remove the option, and use"
                      + " \"internal: true\" for isolation"));
    }
    return problems;
  }

  private static boolean isOff(Mapping options, String key) {
    return options.text(key).orElse("").matches("(?i)false|f|0");
  }

  /**
   * Returns the address on which the service's ports are published by default. Docker Engine
   * publishes through one network, and prefers one that is not internal. Its other criteria vary by
   * version, so this takes the first network by name that sets an address.
   */
  private Optional<String> defaultAddress(Mapping service) {
    List<String> names = service.child("networks").names().stream().sorted().toList();
    List<Mapping> all =
        (names.isEmpty() ? List.of(ComposeObjectConverter.DEFAULT_NETWORK) : names)
            .stream().map(networks::child).toList();
    List<Mapping> routed = all.stream().filter(network -> !network.on("internal")).toList();
    return (routed.isEmpty() ? all : routed)
        .stream()
            .map(network -> address(network.child(OPTIONS)))
            .filter(address -> !address.isEmpty())
            .findFirst();
  }

  private static String address(Mapping options) {
    try {
      return PortSyntax.address(options.text(ADDRESS).orElse(""));
    } catch (IllegalArgumentException e) {
      throw options.at(ADDRESS).error("must be an IP address, such as 127.0.0.1");
    }
  }

  /** Whether neither the port nor the service's label chooses an address. */
  private static boolean lacksAddress(Mapping service, Mapping port) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().putAllLabels(service.child("deploy").map("labels"));
    spec.getEndpointBuilder().addPorts(ComposeServiceConverter.port(port));
    return !port.has("host_ip") && !HostAddresses.anyIn(HostAddresses.ports(spec.build()));
  }
}
