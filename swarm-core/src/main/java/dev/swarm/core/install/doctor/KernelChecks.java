package dev.swarm.core.install.doctor;

import dev.swarm.core.network.kernel.Ipsec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the kernel supports overlay networks, by trying each required feature in a temporary
 * network namespace.
 */
public final class KernelChecks {
  private static final String CHECK = "kernel";
  private static final String ENCRYPTION = "encryption";
  private static final SoftwareVersion OLDEST = new SoftwareVersion(5, 4, 0);
  private static final String BRIDGE_NETFILTER = "/proc/sys/net/bridge/bridge-nf-call-iptables";

  /** Test rules with each kind of nftables expression that load balancing needs. */
  private static final String RULES =
      """
      table ip probe {
        chain zone { type filter hook prerouting priority -300; ct original zone set 1; }
        chain pre {
          type nat hook prerouting priority -100
          fib daddr type local dnat to numgen random mod 2 map { 0 : 192.0.2.1, 1 : 192.0.2.2 }
        }
        chain post { type nat hook postrouting priority 100; masquerade; }
        chain in { type filter hook input priority 0; meta l4proto udp reject; }
      }
      """;

  private record Feature(String name, String modules, String command, String input) {}

  private static final List<Feature> FEATURES =
      List.of(
          new Feature(
              "VXLAN, bridge and veth devices",
              "vxlan bridge veth",
              "ip -batch -",
              "link add name vx0 type vxlan id 1 dstport 4789\nlink add name br0 type bridge\n"
                  + "link add name ve0 type veth peer name ve1\n"),
          new Feature(
              "load balancing with nftables",
              "nf_tables nft_ct nft_nat nft_masq nft_numgen nft_fib_ipv4 nft_reject_ipv4",
              "nft -f -",
              RULES),
          new Feature(
              "nftables on bridges (CONFIG_NF_TABLES_BRIDGE)",
              "nf_tables bridge",
              "nft -f -",
              "table bridge probe { chain a { type filter hook forward priority 0; }; }\n"),
          new Feature("conntrack over netlink", "nf_conntrack_netlink", "conntrack -L", ""));

  private KernelChecks() {}

  public static List<Finding> of(Host host) {
    String release = host.read("/proc/sys/kernel/osrelease").orElse("").strip();
    if (SoftwareVersion.in(release)
        .filter(softwareVersion -> !softwareVersion.isBefore(OLDEST))
        .isEmpty()) {
      return List.of(
          Finding.failed(
              CHECK,
              release.isEmpty() ? "this host does not run Linux" : "the kernel is Linux " + release,
              "overlay networks need Linux 5.4 or newer"));
    }
    if (!host.isRoot()) {
      return List.of(
          Finding.warning(
              CHECK,
              "kernel features and the firewall were not checked",
              "run 'swarm doctor' as root"));
    }
    if (host.output("unshare", "--net", "true").isEmpty()) {
      return List.of(
          Finding.failed(
              CHECK,
              "'unshare --net' cannot create a network namespace",
              "install util-linux; in a container, run with --privileged"));
    }
    List<Finding> problems = new ArrayList<>();
    FEATURES.forEach(feature -> problem(host, feature).ifPresent(problems::add));
    if (host.run(List.of("nft", "list", "tables"), "")
        .filter(ran -> !ran.succeeded())
        .isPresent()) {
      problems.add(
          Finding.failed(
              CHECK,
              "'nft list tables' fails on this host's ruleset",
              "upgrade nftables to the newest version that any program on this host uses"));
    }
    if (host.read(BRIDGE_NETFILTER).isEmpty()) {
      problems.add(
          Finding.warning(
              CHECK,
              "the kernel module br_netfilter is not loaded. As a result, connections through"
                  + " a service's virtual IP lose the client's source address, and direct"
                  + " connections to a task are not reset when the task is replaced",
              "run 'modprobe br_netfilter', add the module to /etc/modules-load.d and restart the"
                  + " daemon"));
    }
    return problems.isEmpty()
        ? List.of(Finding.ok(CHECK, "Linux " + release + " supports overlay networks"))
        : problems;
  }

  /** Checks whether the host can run tasks on networks with {@code --opt encrypted}. */
  public static Finding encryption(Host host) {
    if (!host.isRoot()) {
      return Finding.skipped(ENCRYPTION, "testing IPsec needs root: run 'swarm doctor' as root");
    }
    for (Ipsec.Probe probe : Ipsec.probes()) {
      if (host.run(probe.command(), probe.input()).filter(Host.Output::succeeded).isEmpty()) {
        return Finding.warning(
            ENCRYPTION,
            "this host cannot run tasks on encrypted overlay networks",
            probe.failure());
      }
    }
    return Finding.ok(ENCRYPTION, "the kernel supports encrypted overlay networks");
  }

  private static Optional<Finding> problem(Host host, Feature feature) {
    List<String> command = List.of(("unshare --net " + feature.command()).split(" ", -1));
    // ToolChecks reports a command that is not installed, for which unshare exits with 127.
    return host.run(command, feature.input())
        .filter(output -> !output.succeeded() && output.exitCode() != 127)
        .map(output ->
            Finding.failed(
                CHECK,
                "the kernel lacks support for " + feature.name(),
                "run 'modprobe -a %s'; if that fails, install the kernel's extra modules or another kernel"
                    .formatted(feature.modules())));
  }
}
