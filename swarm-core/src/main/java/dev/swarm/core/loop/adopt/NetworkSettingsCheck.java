package dev.swarm.core.loop.adopt;

import dev.swarm.core.control.network.NetworkWarnings;
import dev.swarm.core.control.service.AttachmentWarnings;
import dev.swarm.core.loop.adopt.AdoptionReport.Finding;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NetworkSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reports the subnets and options of networks and attachments that the Swarm daemon does not apply
 * as Docker does. Any node may come to run the daemon, so the current task placement is irrelevant.
 */
final class NetworkSettingsCheck {
  private static final String DIRECT_SERVER_RETURN = "dsr";

  private final List<Finding> blockers = new ArrayList<>();
  private final List<Finding> warnings = new ArrayList<>();

  NetworkSettingsCheck(Snapshot state) {
    for (Network network :
        state.networks().stream().sorted(Comparator.comparing(Network::name)).toList()) {
      if (network.spansNodes()) {
        overlay(network);
      } else if (!network.isPredefined() && network.object().hasDriverState()) {
        nodeLocal(network);
      }
    }
    state.services().stream()
        .sorted(Comparator.comparing(Service::name))
        .forEach(service -> ignored("service " + service.name(), attachments(state, service)));
  }

  List<Finding> blockers() {
    return List.copyOf(blockers);
  }

  List<Finding> warnings() {
    return List.copyOf(warnings);
  }

  private void overlay(Network network) {
    var allocated = network.object().getIpam().getConfigsList();
    List<Subnet> subnets =
        allocated.stream().flatMap(config -> Subnet.parse(config.getSubnet()).stream()).toList();
    String ipv6 =
        AdoptionScope.list(subnets.stream().filter(one -> !one.isIpv4()).map(Subnet::text));
    if (!ipv6.isEmpty()) {
      replace(
          "ipv6-subnet",
          network,
          "it has an IPv6 subnet (%s), but tasks on Swarm daemon nodes get only IPv4 addresses on overlay networks"
              .formatted(ipv6));
    } else if (subnets.size() > 1) {
      replace(
          "several-subnets",
          network,
          "it has several subnets (%s), but tasks on Swarm daemon nodes would not reach those in another subnet"
              .formatted(AdoptionScope.list(subnets.stream().map(Subnet::text))));
    } else if (network.object().getSpec().getDriverConfig().containsOptions(DIRECT_SERVER_RETURN)) {
      replace(
          "dsr",
          network,
          "it uses direct server return (--opt dsr), so Docker Engine nodes would not reach tasks"
              + " on Swarm daemon nodes by virtual IP");
    } else {
      NetworkSpec.Builder spec = network.object().getSpec().toBuilder();
      spec.getIpamBuilder().clearConfigs().addAllConfigs(allocated);
      ignored("network " + network.name(), NetworkWarnings.of(spec.build()));
    }
  }

  /** Docker cannot change a network's settings. */
  private void replace(String code, Network network, String message) {
    String name = ShellWords.object(network.name(), network.id());
    String remedy =
        network.isIngress()
            ? "Remove all published ingress ports, run 'docker network rm %1$s' and 'docker network"
                + " create --driver overlay --ingress %1$s', and publish the ports again."
            : "Create an overlay network NEW with one IPv4 subnet, move each service with 'docker"
                + " service update --network-add NEW --network-rm %1$s SERVICE' or in its stack"
                + " file, and run 'docker network rm %1$s'.";
    blockers.add(new Finding(code, "network " + network.name(), message, remedy.formatted(name)));
  }

  private void nodeLocal(Network network) {
    String subject = "network " + network.name();
    NetworkSpec spec = network.object().getSpec();
    ignored(subject, NetworkWarnings.of(spec));
    String ipam = spec.getIpam().getDriver().getName();
    if (!ipam.isEmpty() && !ipam.equals("default")) {
      ignored(subject, List.of("its IPAM driver '%s' has no effect, as in Docker".formatted(ipam)));
    }
    if (spec.getNetwork().isEmpty() && NetworkWarnings.hasOwnConfig(spec)) {
      warnings.add(
          new Finding(
              "setting-takes-effect",
              subject,
              "Docker ignores its --subnet, --ipv6, --opt and --ipam-opt, but Swarm daemon nodes"
                  + " apply them",
              "If its tasks must keep the engine's defaults, move them to a network without these"
                  + " settings."));
    }
  }

  static List<String> attachments(Snapshot state, Service service) {
    Map<String, docker.swarmkit.v1.Network> networks = new HashMap<>();
    for (var attachment : service.spec().getTask().getNetworksList()) {
      state
          .networks()
          .find(attachment.getTarget())
          .ifPresent(network -> networks.put(network.id(), network.object()));
    }
    return AttachmentWarnings.of(service.spec(), networks);
  }

  private void ignored(String subject, List<String> messages) {
    for (String message : messages) {
      warnings.add(
          new Finding(
              "ignored-setting",
              subject,
              message,
              "Make sure that no task depends on the setting."));
    }
  }
}
