package dev.swarm.worker.network;

import dev.swarm.core.network.view.PublishedPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Computes the changes to the ip6tables filter table that send IPv6 traffic for published ports
 * through the DOCKER-USER chain. IPv6 clients connect to a socket of the daemon, so their packets
 * traverse INPUT instead of FORWARD. The added rules have no ACCEPT target, so the host's other
 * INPUT rules still apply.
 */
final class Ipv6InputRules {
  private static final String CHAIN = "SWARM-INPUT";
  private static final String USER = "DOCKER-USER";
  private static final String JUMP = "INPUT ! -i lo -j " + CHAIN;

  private Ipv6InputRules() {}

  /**
   * The ip6tables commands that send traffic for exactly {@code ports} through DOCKER-USER; empty
   * if no rule must change.
   *
   * @param listing the lines that {@code ip6tables -S} prints
   */
  static List<String> changes(List<String> listing, Collection<PublishedPort> ports) {
    List<String> wanted = ports.stream().map(Ipv6InputRules::rule).distinct().sorted().toList();
    boolean exists = listing.contains("-N " + CHAIN);
    List<String> input = listing.stream().filter(line -> line.startsWith("-A INPUT ")).toList();
    List<String> commands = new ArrayList<>();
    boolean moved = input.indexOf("-A " + JUMP) != 0;
    if (moved || wanted.isEmpty()) {
      input.stream().filter(("-A " + JUMP)::equals).forEach(_ -> commands.add("-D " + JUMP));
    }
    if (wanted.isEmpty()) {
      if (exists) {
        commands.addAll(List.of("-F " + CHAIN, "-X " + CHAIN));
      }
      return commands;
    }
    if (!listing.contains("-N " + USER)) {
      // Before version 27, Docker Engine does not create the IPv6 chain by default.
      commands.add("-N " + USER);
    }
    if (!listing.stream()
        .filter(line -> line.startsWith("-A " + CHAIN + " "))
        .toList()
        .equals(wanted)) {
      commands.add((exists ? "-F " : "-N ") + CHAIN);
      commands.addAll(wanted);
    }
    if (moved) {
      commands.add("-I " + JUMP);
    }
    return commands;
  }

  private static String rule(PublishedPort port) {
    return "-A %1$s -p %2$s -m %2$s --dport %3$s -j %4$s"
        .formatted(CHAIN, port.transport().word(), port.published(), USER);
  }
}
