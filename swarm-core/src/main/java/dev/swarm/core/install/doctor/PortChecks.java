package dev.swarm.core.install.doctor;

import java.util.List;
import java.util.stream.Stream;

/**
 * Checks that the ports that a swarm node needs are free on this host. Runs only if the host is not
 * in a swarm.
 */
public final class PortChecks {
  public static final String CHECK = "ports";
  private static final String LISTENING = "0A";

  private PortChecks() {}

  public static List<Finding> of(Host host, List<SwarmPort> ports) {
    // The kernel keeps the VXLAN port for a node's overlay networks while its daemon is stopped.
    boolean hasOverlays = LocalOverlays.exist(host);
    List<Finding> problems =
        ports.stream()
            .filter(port -> !(hasOverlays && port.use() == SwarmPort.Use.DATA_PATH))
            .filter(port -> isBound(host, port))
            .map(PortChecks::taken)
            .toList();
    return problems.isEmpty()
        ? List.of(Finding.ok(CHECK, "no other program uses " + ports))
        : problems;
  }

  private static boolean isBound(Host host, SwarmPort port) {
    String suffix = ":%04X".formatted(port.number());
    return Stream.of("", "6")
        .flatMap(family -> host.read("/proc/net/" + port.protocol() + family).orElse("").lines())
        .map(line -> line.strip().split("\\s+", -1))
        .filter(columns -> columns.length > 3 && columns[1].endsWith(suffix))
        .anyMatch(columns -> port.protocol().equals("udp") || columns[3].equals(LISTENING));
  }

  private static Finding taken(SwarmPort port) {
    String message = "port %d (%s) is already in use".formatted(port.number(), port.protocol());
    String stop =
        "stop the program that 'ss -lnp --%s sport :%d' shows"
            .formatted(port.protocol(), port.number());
    return switch (port.use()) {
      case MANAGEMENT ->
          Finding.failed(CHECK, message, stop + ", or choose another port with --listen-addr");
      case DATA_PATH ->
          Finding.failed(
              CHECK,
              message,
              stop
                  + " or the other VXLAN network, or choose another port with 'swarm init"
                  + " --data-path-port'");
      case GOSSIP ->
          Finding.warning(CHECK, message, "if the swarm has Docker Engine nodes, " + stop);
    };
  }
}
