package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Networks;
import dev.swarm.core.control.References;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.model.spec.NodePort;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.net.Inet6Address;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Validates published ports that are bound to a specific IP address of the host, such as 127.0.0.1.
 */
public final class HostAddressValidator {
  private static final int LABEL_ENTRIES_MAX = 64;

  private HostAddressValidator() {}

  private record PublishSettings(Optional<String> label, List<PortConfig> ports) {
    static PublishSettings of(ServiceSpec spec) {
      return new PublishSettings(
          Optional.ofNullable(spec.getAnnotations().getLabelsMap().get(HostAddresses.LABEL)),
          spec.getEndpoint().getPortsList());
    }
  }

  static Optional<Rejection> check(SpecFieldChange<ServiceSpec> field) {
    ServiceSpec spec = field.requested();
    return field.check(
        PublishSettings::of,
        settings ->
            label(spec)
                .or(() -> Checks.each(HostAddresses.ports(spec), port -> address(spec, port)))
                .or(() -> distinct(HostAddresses.ports(spec))));
  }

  /**
   * Validates the service label that binds published ports to specific host IPs. It may name only
   * published ports, so that a typo cannot leave a port open on every address.
   */
  private static Optional<Rejection> label(ServiceSpec spec) {
    Optional<List<HostAddresses.Entry>> entries =
        HostAddresses.entries(spec.getAnnotations()).filter(all -> all.size() <= LABEL_ENTRIES_MAX);
    if (entries.isEmpty()) {
      return Checks.refuseIf(
          true,
          ("the label %s must be an IP address, or a list of up to %d entries such as"
                  + " 5432=127.0.0.1,53/udp=10.0.0.5")
              .formatted(HostAddresses.LABEL, LABEL_ENTRIES_MAX));
    }
    return Checks.each(
        entries.get(),
        entry ->
            Checks.refuseIf(
                entry.published() != 0
                    && spec.getEndpoint().getPortsList().stream().noneMatch(entry::names),
                "the label %s names port %d, which the service does not publish: change the label"
                    .formatted(HostAddresses.LABEL, entry.published())));
  }

  private static Optional<Rejection> address(ServiceSpec spec, PortConfig port) {
    String text = port.getHostIp();
    if (text.isEmpty()
        || Ipv4.parse(text).filter(ip -> ip.isHost() || text.startsWith("127.")).isPresent()) {
      return Checks.OK;
    }
    boolean ipv6 =
        Subnet.address(text)
            .filter(address -> !text.startsWith("["))
            .filter(address -> address instanceof Inet6Address && !address.isMulticastAddress())
            .isPresent();
    return Checks.refuseIf(
            !ipv6,
            "cannot publish a port on '%s': specify an IP address of a node, such as 127.0.0.1"
                .formatted(text))
        .or(() ->
            Checks.refuseIf(
                Networks.publishesToIngress(spec),
                ("cannot publish a port on %s: an IPv6 host address requires that all ports of"
                        + " the service use mode=host")
                    .formatted(text)));
  }

  /**
   * Rejects a port that is published twice, unless the two differ only in the specific host IP that
   * they bind.
   */
  private static Optional<Rejection> distinct(List<PortConfig> ports) {
    Map<NodePort, PortConfig> first = new HashMap<>();
    Set<NodePort> bound = new HashSet<>();
    return Checks.each(
        ports.stream().filter(port -> port.getPublishedPort() != 0).toList(),
        port -> {
          NodePort number = PublishedPortAllocator.hostPort(port);
          PortConfig other = first.putIfAbsent(number, port);
          boolean newAddress = bound.add(number.on(port.getHostIp()));
          return Checks.refuseIf(
              other != null
                  && !(newAddress
                      && !other.getHostIp().isEmpty()
                      && !port.getHostIp().isEmpty()
                      && other.getTargetPort() == port.getTargetPort()
                      && other.getPublishMode() == port.getPublishMode()),
              "port " + number + " is published twice");
        });
  }

  /**
   * Rejects binding a published port to a specific host IP if the service uses the {@code host}
   * network, where the task opens its ports itself.
   */
  static Optional<Rejection> notOnHostNetwork(ServiceSpec spec, Snapshot snapshot) {
    return Checks.refuseIf(
        HostAddresses.anyIn(HostAddresses.ports(spec))
            && References.networks(spec)
                .flatMap(target -> Networks.find(target, snapshot).stream())
                .anyMatch(network -> network.isPredefined() && network.name().equals("host")),
        "cannot publish a port on one host address for a service on the host network: configure"
            + " the application to listen on that address");
  }

  /**
   * Fills in published ports' host IPs from the stored spec, because Docker clients omit them in
   * updates. Ports are matched by published port, or else by target port.
   *
   * @param stored the ports of the stored spec; none for a new service
   */
  public static ServiceSpec withStoredAddresses(List<PortConfig> stored, ServiceSpec requested) {
    List<PortConfig> ports = new ArrayList<>(requested.getEndpoint().getPortsList());
    if (!HostAddresses.anyIn(stored) && !HostAddresses.anyIn(ports)) {
      return requested;
    }
    List<PortConfig> unmatched = new ArrayList<>(stored);
    for (PortConfig port : ports) {
      if (!port.getHostIp().isEmpty()) {
        unmatched.remove(HostAddresses.on(port, port.getHostIp()));
      }
    }
    inherit(ports, unmatched, (old, port) -> HostAddresses.on(old, "").equals(port));
    inherit(
        ports,
        unmatched,
        (old, port) ->
            old.getPublishedPort() != 0 && old.getPublishedPort() == port.getPublishedPort());
    inherit(ports, unmatched, (old, port) -> old.getTargetPort() == port.getTargetPort());
    ServiceSpec.Builder spec = requested.toBuilder();
    for (int i = 0; i < ports.size(); i++) {
      spec.getEndpointBuilder()
          .setPorts(i, HostAddresses.on(ports.get(i), ports.get(i).getHostIp()));
    }
    return spec.build();
  }

  private static void inherit(
      List<PortConfig> ports,
      List<PortConfig> unmatched,
      BiPredicate<PortConfig, PortConfig> replaces) {
    for (int i = 0; i < ports.size(); i++) {
      PortConfig port = ports.get(i);
      for (int k = 0; k < unmatched.size() && port.getHostIp().isEmpty(); k++) {
        PortConfig old = unmatched.get(k);
        if (old.getProtocol() == port.getProtocol() && replaces.test(old, port)) {
          String address = unmatched.remove(k).getHostIp();
          port =
              port.toBuilder().setHostIp(address.isEmpty() ? HostAddresses.ALL : address).build();
          ports.set(i, port);
        }
      }
    }
  }
}
