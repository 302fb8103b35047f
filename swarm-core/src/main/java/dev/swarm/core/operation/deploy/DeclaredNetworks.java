package dev.swarm.core.operation.deploy;

import dev.swarm.core.control.Checks;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.NetworkSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Compares a stack's network with the one that exists, which a deploy cannot change. */
final class DeclaredNetworks {
  private static final String ENCRYPTED = "encrypted";

  private DeclaredNetworks() {}

  /** Returns a network's spec with the subnets that the managers chose for it. */
  static NetworkSpec effectiveSpec(Network network) {
    NetworkSpec spec = network.object().getSpec();
    return network.spansNodes()
        ? spec.toBuilder().setIpam(network.object().getIpam()).build()
        : spec;
  }

  /** Rejects a restriction that the existing network lacks. */
  static Optional<Rejection> conflict(NetworkSpec existing, NetworkSpec wanted) {
    List<String> missing = new ArrayList<>();
    if (wanted.getInternal() && !existing.getInternal()) {
      missing.add("\"internal\"");
    }
    if (wanted.getDriverConfig().containsOptions(ENCRYPTED)
        && !existing.getDriverConfig().containsOptions(ENCRYPTED)) {
      missing.add('"' + ENCRYPTED + '"');
    }
    return Checks.refuseIf(
        !missing.isEmpty(),
        "it exists without %s, and a network cannot change: remove the setting, or %s"
            .formatted(String.join(" and ", missing), remedy(existing, wanted)));
  }

  /** Returns a warning if the existing network differs in any other way. */
  static Optional<String> ignoredChanges(NetworkSpec existing, NetworkSpec wanted) {
    List<String> keys = new ArrayList<>();
    if (existing.getInternal() != wanted.getInternal()) {
      keys.add("\"internal\"");
    }
    if (existing.getAttachable() != wanted.getAttachable()) {
      keys.add("\"attachable\"");
    }
    if (!options(existing).equals(options(wanted))) {
      keys.add("\"driver_opts\"");
    }
    if (!wanted.getIpam().getConfigsList().stream().allMatch(config -> has(existing, config))) {
      keys.add("\"ipam\"");
    }
    if (!labels(existing).entrySet().containsAll(labels(wanted).entrySet())) {
      keys.add("\"labels\"");
    }
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "the change of %s in network %s is not applied, because a network cannot change: %s"
            .formatted(
                String.join(" and ", keys),
                wanted.getAnnotations().getName(),
                remedy(existing, wanted)));
  }

  private static Map<String, String> labels(NetworkSpec spec) {
    Map<String, String> labels = new HashMap<>(spec.getAnnotations().getLabelsMap());
    // The deploy adds this label, so it is no difference.
    labels.remove(StackLabel.KEY);
    return labels;
  }

  private static Map<String, String> options(NetworkSpec spec) {
    Map<String, String> options = new HashMap<>(spec.getDriverConfig().getOptionsMap());
    // Docker Engine managers add this option, so it is no difference.
    options.remove(Network.VXLAN_IDS);
    return options;
  }

  /**
   * Whether the network has this address range. If the file names no gateway, any gateway matches,
   * because the managers have chosen one.
   */
  private static boolean has(NetworkSpec existing, IPAMConfig wanted) {
    return existing.getIpam().getConfigsList().stream()
        .filter(config -> isSamePrefix(config.getSubnet(), wanted.getSubnet()))
        .filter(config -> isSamePrefix(config.getRange(), wanted.getRange()))
        .filter(config -> config.getReservedMap().equals(wanted.getReservedMap()))
        .anyMatch(config ->
            wanted.getGateway().isEmpty() || wanted.getGateway().equals(config.getGateway()));
  }

  private static boolean isSamePrefix(String one, String other) {
    return Subnet.parse(one).map(Subnet::prefix).equals(Subnet.parse(other).map(Subnet::prefix));
  }

  /**
   * Returns how to get a network with the wanted settings. Two networks cannot have overlapping
   * subnets, so a new name alone does not always help.
   */
  private static String remedy(NetworkSpec existing, NetworkSpec wanted) {
    boolean overlaps = subnets(wanted).anyMatch(one -> subnets(existing).anyMatch(one::overlaps));
    return overlaps
        ? "give it a new \"name:\" and another subnet in the file, or remove the stack or project"
            + " and deploy it again"
        : "give it a new \"name:\" in the file, which moves its services to a new network";
  }

  private static Stream<Subnet> subnets(NetworkSpec spec) {
    return spec.getIpam().getConfigsList().stream()
        .flatMap(config -> Subnet.parse(config.getSubnet()).stream());
  }
}
