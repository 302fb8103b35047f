package dev.swarm.core.control.service;

import dev.swarm.core.control.Networks;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.network.view.InterfaceName;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Warns about {@code --network} and {@code --publish} values that have no effect on a service. */
public final class AttachmentWarnings {
  private static final String HOST = "host";
  private static final String OVERLAY = "overlay";

  private AttachmentWarnings() {}

  /**
   * Returns the warnings for a spec.
   *
   * @param networks the service's networks, keyed by the name or ID in the spec
   */
  public static List<String> of(ServiceSpec spec, Map<String, Network> networks) {
    List<String> warnings = new ArrayList<>();
    List<Network> attached = new ArrayList<>();
    for (NetworkAttachmentConfig attachment : spec.getTask().getNetworksList()) {
      Network network = networks.get(attachment.getTarget());
      if (network == null) {
        continue;
      }
      if (driver(network).equals(HOST)
          && (networks.size() > 1 || Networks.publishesToIngress(spec))) {
        warnings.add(
            "the host network cannot be used together with another network or an ingress port:"
                + " use it alone, and publish ports with mode=host");
      }
      attached.add(network);
      options(attachment, network, warnings);
      if (!driver(network).equals(OVERLAY)
          && attachment.getAliasesList().stream().anyMatch(alias -> !isOwnName(alias, spec))) {
        warnings.add(
            "aliases have no effect on network %s: only overlay networks have service discovery"
                .formatted(name(network)));
      }
    }
    if (!Networks.publishesToIngress(spec) && !attached.isEmpty()) {
      hostPorts(spec.getEndpoint().getPortsList(), attached, warnings);
    }
    return warnings;
  }

  /** Whether the alias is the service's short name, which stack deploy adds on every network. */
  private static boolean isOwnName(String alias, ServiceSpec spec) {
    String stack = StackLabel.of(spec.getAnnotations());
    return ServiceNames.matches(spec.getAnnotations().getName(), stack, alias);
  }

  private static void options(
      NetworkAttachmentConfig attachment, Network network, List<String> warnings) {
    Map<String, String> options = attachment.getDriverAttachmentOptsMap();
    for (String option : new TreeSet<>(options.keySet())) {
      String ignored = "driver-opt %s has no effect on network %s".formatted(option, name(network));
      if (driver(network).equals(HOST)
          || !List.of(InterfaceName.OPTION, InterfaceName.SYSCTLS_OPTION, FixedAddress.OPTION)
              .contains(option)) {
        warnings.add(ignored);
      } else if (option.equals(InterfaceName.OPTION)
          && driver(network).equals(OVERLAY)
          && !InterfaceName.isValid(attachment.getDriverAttachmentOptsOrThrow(option))) {
        warnings.add(ignored + ": " + InterfaceName.RULE);
      }
    }
  }

  /**
   * Warns about unreachable ports. The engine forwards host-mode ports only through the network
   * that has the default route.
   */
  private static void hostPorts(
      List<PortConfig> ports, List<Network> networks, List<String> warnings) {
    if (driver(networks.getFirst()).equals(HOST)) {
      if (ports.stream().anyMatch(port -> port.getPublishedPort() != port.getTargetPort())) {
        warnings.add(
            "published ports have no effect on the host network: tasks listen directly on their"
                + " target ports");
      }
      return;
    }
    List<String> external =
        networks.stream()
            .filter(network -> !network.getSpec().getInternal())
            .map(AttachmentWarnings::driver)
            .toList();
    if (ports.isEmpty()) {
      return;
    }
    if (external.isEmpty()) {
      warnings.add(
          "host-mode ports have no effect because all networks of the service are internal: add"
              + " another network, or use mode=ingress");
    } else if (!external.contains("bridge") && !external.stream().allMatch(OVERLAY::equals)) {
      warnings.add(
          "host-mode ports have no effect while a macvlan or ipvlan network has the default route:"
              + " connect to the task's own address, or use mode=ingress");
    }
  }

  private static String driver(Network network) {
    return network.getDriverState().getName();
  }

  private static String name(Network network) {
    return network.getSpec().getAnnotations().getName();
  }
}
