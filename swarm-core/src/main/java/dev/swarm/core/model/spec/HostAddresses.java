package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Determines the node IP address to which each published port of a service is restricted, if any.
 * It comes from the port's host IP field or, for clients that lack that field, from the service
 * label {@link #LABEL}.
 */
public final class HostAddresses {
  /**
   * A comma-separated list of {@code PORT[/PROTOCOL]=ADDRESS}, by published port, and {@code
   * ADDRESS} for all other ports.
   */
  public static final String LABEL = "dev.swarm.publish-address";

  /** The wildcard address. In an update it clears a port's stored address; it is never stored. */
  public static final String ALL = "0.0.0.0";

  private static final Pattern ENTRY =
      Pattern.compile("(?:([1-9]\\d{0,4})(?:/(tcp|udp|sctp))?=)?([0-9A-Fa-f:.]+)");

  private HostAddresses() {}

  /**
   * One entry of the {@code dev.swarm.publish-address} service label, such as {@code
   * 80/tcp=10.0.0.5}: the IP address on which a port is published.
   *
   * @param published 0 for all ports that no other entry names
   * @param protocol empty for every protocol
   */
  public record Entry(int published, String protocol, String address) {
    /** Whether this entry names the port's published number and matches its protocol. */
    public boolean names(PortConfig port) {
      return published != 0
          && published == port.getPublishedPort()
          && (protocol.isEmpty()
              || protocol.equals(port.getProtocol().name().toLowerCase(Locale.ROOT)));
    }
  }

  /** Parses the publish-address label: an empty list if absent, an empty Optional if malformed. */
  public static Optional<List<Entry>> entries(Annotations service) {
    if (!service.containsLabels(LABEL)) {
      return Optional.of(List.of());
    }
    List<Entry> entries = new ArrayList<>();
    for (String text : service.getLabelsOrThrow(LABEL).split(",", -1)) {
      Matcher entry = ENTRY.matcher(text.strip());
      if (!entry.matches()) {
        return Optional.empty();
      }
      entries.add(
          new Entry(
              entry.group(1) == null ? 0 : Integer.parseInt(entry.group(1)),
              entry.group(2) == null ? "" : entry.group(2),
              entry.group(3)));
    }
    return Optional.of(entries);
  }

  /** Whether {@code address} is empty, {@code 0.0.0.0} or {@code ::}. */
  public static boolean isAll(String address) {
    return address.isEmpty() || address.equals(ALL) || address.equals("::");
  }

  /**
   * Returns the spec's published ports with their host IP set, from the port's own field or else
   * from {@link #LABEL}. A port with several addresses appears once for each.
   */
  public static List<PortConfig> ports(ServiceSpec spec) {
    List<Entry> entries = entries(spec.getAnnotations()).orElse(List.of());
    return spec.getEndpoint().getPortsList().stream()
        .flatMap(port -> addresses(port, entries).stream().map(address -> on(port, address)))
        .toList();
  }

  private static List<String> addresses(PortConfig port, List<Entry> entries) {
    if (!isAll(port.getHostIp())) {
      return List.of(port.getHostIp());
    }
    List<Entry> named = entries.stream().filter(entry -> entry.names(port)).toList();
    List<Entry> chosen =
        named.isEmpty() ? entries.stream().filter(entry -> entry.published() == 0).toList() : named;
    return chosen.isEmpty() ? List.of("") : chosen.stream().map(Entry::address).distinct().toList();
  }

  /**
   * Returns {@code port} restricted to the node IP {@code address}; a wildcard address is stored as
   * empty.
   */
  public static PortConfig on(PortConfig port, String address) {
    return port.toBuilder().setHostIp(isAll(address) ? "" : address).build();
  }

  /** Returns {@code spec} such that an update from {@code stored} inherits no port's address. */
  public static ServiceSpec explicit(ServiceSpec spec, ServiceSpec stored) {
    if (!spec.hasEndpoint() || !anyIn(stored.getEndpoint().getPortsList())) {
      return spec;
    }
    ServiceSpec.Builder explicit = spec.toBuilder();
    explicit.getEndpointBuilder().getPortsBuilderList().stream()
        .filter(port -> port.getHostIp().isEmpty())
        .forEach(port -> port.setHostIp(ALL));
    return explicit.build();
  }

  public static boolean anyIn(List<PortConfig> ports) {
    return ports.stream().anyMatch(port -> !port.getHostIp().isEmpty());
  }
}
