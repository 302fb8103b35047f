package dev.swarm.core.control.network;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.spec.LabelScope;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.network.allocator.NetworkPlan;
import dev.swarm.core.network.kernel.Link;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.NetworkSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Warns about settings in a valid network spec that have no effect with its driver. */
public final class NetworkWarnings {
  private static final String PREFIX = "com.docker.network.";

  /** Options that the engine applies for every node-local driver. */
  private static final Set<String> ENGINE_OPTIONS =
      Set.of(PREFIX + "advertise_addr_nmsgs", PREFIX + "advertise_addr_ms", PREFIX + "enable_ipv4");

  private static final Set<String> BRIDGE_OPTIONS =
      Set.of(
          Network.MTU_OPTION,
          PREFIX + "container_iface_prefix",
          PREFIX + "host_ipv4",
          PREFIX + "host_ipv6",
          PREFIX + "bridge.name",
          PREFIX + "bridge.default_bridge",
          PREFIX + "bridge.enable_icc",
          PREFIX + "bridge.enable_ip_masquerade",
          PREFIX + "bridge.gateway_mode_ipv4",
          PREFIX + "bridge.gateway_mode_ipv6",
          PREFIX + "bridge.host_binding_ipv4",
          PREFIX + "bridge.inhibit_ipv4",
          PREFIX + "bridge.trusted_host_interfaces");

  private NetworkWarnings() {}

  public static List<String> of(NetworkSpec spec) {
    List<String> warnings = new ArrayList<>(settings(spec));
    warnings.addAll(
        LabelScope.NETWORK.warnings(
            "network " + spec.getAnnotations().getName(), spec.getAnnotations().getLabelsMap()));
    return warnings;
  }

  private static List<String> settings(NetworkSpec spec) {
    String named = spec.getDriverConfig().getName();
    String driver = named.isEmpty() ? NetworkPlan.OVERLAY : named;
    boolean overlay = driver.equals(NetworkPlan.OVERLAY);
    if (!overlay && !spec.getNetwork().isEmpty()) {
      return hasOwnConfig(spec)
          ? List.of(
              "--subnet, --ipv6, --opt and --ipam-opt have no effect together with --config-from:"
                  + " set them on the configuration network "
                  + spec.getNetwork())
          : List.of();
    }
    List<String> warnings = new ArrayList<>(overlay ? overlay(spec) : List.of());
    for (IPAMConfig config : spec.getIpam().getConfigsList()) {
      Subnet.parse(config.getSubnet())
          .flatMap(subnet -> subnet(subnet, overlay || spec.getIpv6Enabled()))
          .ifPresent(warnings::add);
    }
    for (String option : new TreeSet<>(spec.getDriverConfig().getOptionsMap().keySet())) {
      if (!isApplied(driver, option)) {
        warnings.add("--opt %s has no effect with the %s driver".formatted(option, driver));
      }
    }
    for (String option : new TreeSet<>(spec.getIpam().getDriver().getOptionsMap().keySet())) {
      if (!option.equals(PREFIX + "ipam.serial")) {
        warnings.add("--ipam-opt %s has no effect with the default IPAM driver".formatted(option));
      }
    }
    return warnings;
  }

  private static Optional<String> subnet(Subnet subnet, boolean mayBeIpv6) {
    if (!subnet.isIpv4() && !mayBeIpv6) {
      return Optional.of("--subnet %s has no effect without --ipv6".formatted(subnet.text()));
    }
    return subnet.prefix().equals(subnet.text())
        ? Optional.empty()
        : Optional.of(
            "--subnet %s means %s: use --gateway or --ip-range to choose addresses"
                .formatted(subnet.text(), subnet.prefix()));
  }

  /** Whether the spec has settings that a configuration network could provide. */
  public static boolean hasOwnConfig(NetworkSpec spec) {
    return spec.getIpv6Enabled()
        || spec.getIpam().getConfigsCount() > 0
        || spec.getIpam().getDriver().getOptionsCount() > 0
        || spec.getDriverConfig().getOptionsCount() > 0;
  }

  private static List<String> overlay(NetworkSpec spec) {
    List<String> warnings = new ArrayList<>();
    List<IPAMConfig> subnets = spec.getIpam().getConfigsList();
    long ipv4 =
        subnets.stream()
            .filter(config -> Subnet.parse(config.getSubnet()).filter(Subnet::isIpv4).isPresent())
            .count();
    if (spec.getIpv6Enabled() || ipv4 < subnets.size()) {
      warnings.add(
          "IPv6 has no effect on an overlay network: containers on 'swarm daemon' nodes"
              + " get only IPv4 addresses");
    }
    if (ipv4 == 0 && !subnets.isEmpty()) {
      warnings.add("tasks cannot start on this network: create it with an IPv4 --subnet");
    }
    if (ipv4 > 1) {
      warnings.add(
          "containers on 'swarm daemon' nodes reach only their own subnet of an overlay network:"
              + " use one larger --subnet");
    }
    if (!spec.getNetwork().isEmpty()) {
      warnings.add(
          "--config-from has no effect on an overlay network: use --subnet and --opt instead");
    }
    if (spec.getIngress() && spec.getInternal()) {
      warnings.add(
          "--internal does not isolate the ingress network: tasks on 'swarm daemon' nodes"
              + " use it as their default route");
    }
    warnings.addAll(overlayValues(spec.getDriverConfig(), Math.max(1, subnets.size())));
    return warnings;
  }

  private static List<String> overlayValues(Driver driver, int subnets) {
    List<String> warnings = new ArrayList<>();
    String encrypted = driver.getOptionsOrDefault("encrypted", "");
    if (encrypted.matches("(?i)false|f|no|off|0")) {
      warnings.add(
          "--opt encrypted=%s enables encryption, as in Docker: omit the option to disable it"
              .formatted(encrypted));
    }
    if (Network.mtu(driver.getOptionsOrDefault(Network.MTU_OPTION, "")).orElse(0) > Link.MTU_MAX) {
      warnings.add("the MTU is limited to %d bytes".formatted(Link.MTU_MAX));
    }
    if (Network.vxlanIds(driver.getOptionsOrDefault(Network.VXLAN_IDS, "")).size() > subnets) {
      warnings.add(
          "only the first %d of the VXLAN IDs are used, one per subnet".formatted(subnets));
    }
    return warnings;
  }

  private static boolean isApplied(String driver, String option) {
    return switch (driver) {
      case NetworkPlan.OVERLAY ->
          Set.of(Network.MTU_OPTION, Network.VXLAN_IDS, "encrypted").contains(option);
      case "bridge" -> BRIDGE_OPTIONS.contains(option) || ENGINE_OPTIONS.contains(option);
      case "macvlan" ->
          Set.of("parent", "macvlan_mode").contains(option) || ENGINE_OPTIONS.contains(option);
      case "ipvlan" ->
          Set.of("parent", "ipvlan_mode", "ipvlan_flag").contains(option)
              || ENGINE_OPTIONS.contains(option);
      default -> true;
    };
  }
}
