package dev.swarm.core.install.doctor;

import dev.swarm.core.net.Subnet;
import dev.swarm.core.network.kernel.KernelNames;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the subnets and VXLAN port of a host's overlay networks by inspecting its network
 * namespaces. This works while the daemon is stopped, and includes the ingress network.
 */
public final class LocalOverlays {
  private static final Pattern NAMESPACE = Pattern.compile("(?m)^(swarm-\\S+)");
  private static final Pattern ADDRESS = Pattern.compile(" inet (\\S+)");
  private static final Pattern PORT = Pattern.compile(" dstport (\\d{1,5})");

  private LocalOverlays() {}

  static boolean exist(Host host) {
    return namespaces(host).findAny().isPresent();
  }

  /** Returns the subnets of the overlay networks on which this host has an address. */
  public static List<Subnet> subnets(Host host) {
    return namespaces(host)
        .flatMap(name ->
            find(ADDRESS, host.output("ip", "-n", name, "address", "show", KernelNames.BRIDGE)))
        .flatMap(text -> Subnet.parse(text).stream())
        .filter(subnet -> subnet.bits() < subnet.width()) // not the VIPs
        .toList();
  }

  public static Optional<Integer> dataPathPort(Host host) {
    return namespaces(host)
        .flatMap(name ->
            find(PORT, host.output("ip", "-n", name, "-d", "link", "show", KernelNames.TUNNEL)))
        .map(Integer::valueOf)
        .findFirst();
  }

  private static Stream<String> namespaces(Host host) {
    return find(NAMESPACE, host.output("ip", "netns", "list"));
  }

  private static Stream<String> find(Pattern pattern, Optional<String> output) {
    return pattern.matcher(output.orElse("")).results().map(match -> match.group(1));
  }
}
