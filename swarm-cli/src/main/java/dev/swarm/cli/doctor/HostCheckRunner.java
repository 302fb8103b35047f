package dev.swarm.cli.doctor;

import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.terminal.Deadline;
import dev.swarm.core.install.doctor.ClockChecks;
import dev.swarm.core.install.doctor.EngineChecks;
import dev.swarm.core.install.doctor.Finding;
import dev.swarm.core.install.doctor.FirewallChecks;
import dev.swarm.core.install.doctor.Host;
import dev.swarm.core.install.doctor.KernelChecks;
import dev.swarm.core.install.doctor.LocalOverlays;
import dev.swarm.core.install.doctor.PortChecks;
import dev.swarm.core.install.doctor.SubnetChecks;
import dev.swarm.core.install.doctor.SwarmPort;
import dev.swarm.core.install.doctor.ToolChecks;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.net.Subnet;
import dev.swarm.host.net.HostNetworks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs the checks of {@code swarm doctor}, which test whether a host can be a swarm node. */
public final class HostCheckRunner {
  private static final int VXLAN_PORT = 4789;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration ENGINE_RETRY = Duration.ofSeconds(5);
  private static final int ENGINE_ATTEMPTS = 60;

  private HostCheckRunner() {}

  /**
   * The options of one {@code swarm doctor} run.
   *
   * @param engine the container engine's address; empty for a node without one
   * @param dataPathPort the VXLAN port to check; 0 for the swarm's port if known, or else 4789
   * @param managers the managers to try connecting to; empty for those that the local daemon knows
   * @param subnets further overlay subnets to check for overlap with the host's networks
   */
  public record Request(
      Optional<Endpoint> engine,
      int listenPort,
      int dataPathPort,
      List<HostPort> managers,
      List<Subnet> subnets) {}

  /**
   * Checks the host's container engine, tools, kernel, firewall, ports, subnets, clock and
   * connections to managers. {@code daemon} is empty if no swarm daemon runs on the host.
   */
  public static List<Finding> examine(
      Host host, Request request, Optional<DaemonSwarmStatus> daemon) {
    Optional<DaemonSwarmStatus> node = daemon.filter(DaemonSwarmStatus::member);
    Optional<ContainerEngineInfo> engine = request.engine().flatMap(ContainerEngineInfo::read);
    List<Finding> findings = new ArrayList<>();
    if (request.engine().isEmpty()) {
      findings.add(
          Finding.skipped(
              EngineChecks.CHECK,
              "this node has no container engine, so it uses no overlay networks"));
    } else {
      findings.addAll(
          engine
              .map(report -> EngineChecks.of(report.engine()))
              .orElse(List.of(EngineChecks.unreachable(request.engine().get().toString()))));
      findings.addAll(ToolChecks.of(host));
      findings.addAll(KernelChecks.of(host));
      findings.add(KernelChecks.encryption(host));
    }
    List<SwarmPort> ports = SwarmPort.all(request.listenPort(), dataPathPort(host, request, node));
    findings.add(FirewallChecks.of(host, ports));
    findings.addAll(
        node.isPresent()
            ? List.of(
                Finding.skipped(
                    PortChecks.CHECK,
                    "this node is already in a swarm, so its own daemon uses the swarm's ports"))
            : PortChecks.of(host, ports));
    findings.addAll(subnets(host, request, node));
    findings.add(ClockChecks.synchronization(host));
    findings.addAll(managers(request, node));
    daemon.ifPresent(report -> findings.addAll(warnings(report, engine)));
    return findings;
  }

  private static int dataPathPort(Host host, Request request, Optional<DaemonSwarmStatus> node) {
    return request.dataPathPort() != 0
        ? request.dataPathPort()
        : node.map(DaemonSwarmStatus::dataPathPort)
            .filter(port -> port != 0)
            .or(() -> LocalOverlays.dataPathPort(host))
            .orElse(VXLAN_PORT);
  }

  private static List<Finding> subnets(
      Host host, Request request, Optional<DaemonSwarmStatus> node) {
    List<Subnet> overlays = new ArrayList<>(LocalOverlays.subnets(host));
    boolean member = node.isPresent() || !overlays.isEmpty();
    node.ifPresent(own -> overlays.addAll(own.subnets()));
    overlays.addAll(request.subnets());
    List<Subnet> own =
        HostNetworks.current().stream().flatMap(text -> Subnet.parse(text).stream()).toList();
    return SubnetChecks.of(own, overlays, member);
  }

  private static List<Finding> managers(Request request, Optional<DaemonSwarmStatus> node) {
    List<HostPort> managers =
        request.managers().isEmpty()
            ? node.stream().flatMap(own -> own.managers().stream()).map(HostPort::manager).toList()
            : request.managers();
    if (managers.isEmpty()) {
      return List.of(
          Finding.skipped("managers", "no manager address to test; specify one with --manager"));
    }
    List<HostPort> unreachable = managers.stream().filter(manager -> !accepts(manager)).toList();
    if (unreachable.isEmpty()) {
      return List.of(Finding.ok("managers", "connected to " + managers));
    }
    return List.of(
        new Finding(
            "managers",
            unreachable.size() == managers.size() ? Finding.Status.FAILED : Finding.Status.WARNING,
            "cannot connect to " + unreachable,
            "check the address, start the manager's daemon, and open its TCP port in all firewalls"
                + " between the hosts"));
  }

  private static boolean accepts(HostPort manager) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(manager.host(), manager.port()), (int) CONNECT_TIMEOUT.toMillis());
      return true;
    } catch (IOException unreachable) {
      return false;
    }
  }

  /**
   * Converts the swarm daemon's warnings to findings, except those that the container engine also
   * reports.
   */
  private static List<Finding> warnings(
      DaemonSwarmStatus daemon, Optional<ContainerEngineInfo> engine) {
    List<String> ofEngine = engine.map(ContainerEngineInfo::warnings).orElse(List.of());
    return daemon.warnings().stream()
        .filter(warning -> !ofEngine.contains(warning))
        .map(warning -> warning.replaceFirst("^WARNING: ", "").replaceAll("\\s+", " "))
        .map(warning -> Finding.warning("daemon", warning, ""))
        .toList();
  }

  /**
   * Checks the host's tools, kernel, clock and container engine at daemon start-up, and reports
   * each failure or warning with its remedy. May block for minutes while it waits for the engine to
   * start.
   */
  public static void atStartUp(Path engine, Consumer<String> failures, Consumer<String> warnings) {
    Host host = new LocalCommandAndFileAccess();
    Consumer<Finding> log =
        finding -> {
          if (finding.status() == Finding.Status.FAILED) {
            failures.accept("host check failed: " + finding.text());
          } else if (finding.status() == Finding.Status.WARNING) {
            warnings.accept("host check: " + finding.text());
          }
        };
    ToolChecks.of(host).forEach(log);
    if (host.isRoot()) {
      KernelChecks.of(host).forEach(log);
    }
    log.accept(ClockChecks.synchronization(host));
    awaitEngine(new Endpoint.Unix(engine))
        .ifPresent(report -> EngineChecks.of(report.engine()).forEach(log));
  }

  private static Optional<ContainerEngineInfo> awaitEngine(Endpoint engine) {
    try {
      return Deadline.afterAttempts(ENGINE_ATTEMPTS, ENGINE_RETRY, "the engine")
          .poll(() -> ContainerEngineInfo.read(engine), Optional::isPresent);
    } catch (IOException interrupted) {
      return Optional.empty();
    }
  }
}
