package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.cluster.JoinInstructionsPrinter;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.DoctorReportFormatter;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.doctor.DaemonSwarmStatus;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.install.doctor.ClockChecks;
import dev.swarm.core.install.doctor.Finding;
import dev.swarm.core.install.setup.Distribution;
import dev.swarm.core.install.setup.HostPlatform;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.net.Subnet;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Checks a machine and installs Swarm on it. Each method talks to one function of install.sh. */
public final class HostInstaller {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  private final CommandContext context;
  private final SshSession session;
  private final HostPlatform platform;
  private final boolean hasDpkg;

  private HostInstaller(
      CommandContext context, SshSession session, HostPlatform platform, boolean hasDpkg) {
    this.context = context;
    this.session = session;
    this.platform = platform;
    this.hasDpkg = hasDpkg;
  }

  /** Returns the shell functions with which a session's script must begin. */
  public static String functions() throws IOException {
    return script(HostInstaller.class, "install.sh");
  }

  /** Returns a resource of the package of {@code owner}. */
  public static String script(Class<?> owner, String name) throws IOException {
    try (InputStream script = owner.getResourceAsStream(name)) {
      if (script == null) {
        throw new IllegalStateException("missing resource: " + name);
      }
      return new String(script.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  static String managerAddress(CommandContext manager) throws IOException {
    return HostPort.manager(JoinInstructionsPrinter.managers(manager).getFirst()).toString();
  }

  /** Asks a manager for the argument of {@link #examine}. */
  public static String swarmSettings(CommandContext manager) throws IOException {
    String address = managerAddress(manager);
    String dataPathPort =
        manager.swarmView().dataPathPort().filter(port -> port != 0).orElse(4789L).toString();
    String subnets =
        DaemonSwarmStatus.overlaySubnets(manager.api()).stream()
            .filter(Subnet::isIpv4)
            .map(Subnet::prefix)
            .collect(Collectors.joining(" "));
    return address + " " + dataPathPort + " " + subnets;
  }

  /** Reads the machine's description, and throws if its clock is wrong. */
  public static HostInstaller inspectHost(CommandContext context, SshSession session)
      throws IOException {
    String machine = session.expectLine("machine");
    HostPlatform platform =
        HostPlatform.parse(machine)
            .orElseThrow(() ->
                new IOException(
                    "cannot detect the platform of %s: unexpected uname output %s"
                        .formatted(session.name(), TextSplitter.quoted(machine))));
    Duration ahead =
        Duration.ofSeconds(
            session.expectNumber("clock")
                - context.clientEnvironment().clock().instant().getEpochSecond());
    Finding clock = ClockChecks.offset(session.name(), ahead);
    if (clock.status() == Finding.Status.FAILED) {
      throw new IOException(clock.text());
    }
    return new HostInstaller(context, session, platform, machine.endsWith("/dpkg"));
  }

  public HostPlatform platform() {
    return platform;
  }

  /** Returns the formats that the machine can install. */
  public Set<Distribution.Format> formats() {
    return hasDpkg ? Set.of(Distribution.Format.values()) : Set.of(Distribution.Format.TAR);
  }

  /** Copies Swarm to the machine. From here on, the script undoes its changes when it exits. */
  public void copy(Archive archive) throws IOException {
    boolean isPackage = archive.distribution().format() == Distribution.Format.DEB;
    session.expectLine("checked");
    context.line(
        (isPackage ? "Installing Swarm's package on " : "Copying Swarm to /opt/swarm on ")
            + session.name()
            + " …");
    session.sendLine(isPackage ? "install deb" : "install tar");
    archive.sendTo(session, new CopyProgress());
    session.expectLine("installed");
  }

  private final class CopyProgress implements LongConsumer {
    private Instant printed = context.clientEnvironment().clock().instant();

    @Override
    public void accept(long bytes) {
      Instant now = context.clientEnvironment().clock().instant();
      if (now.isAfter(printed.plus(PROGRESS_INTERVAL))) {
        printed = now;
        context.line("Sent " + (bytes >> 20) + " MiB to " + session.name() + " …");
      }
    }
  }

  /**
   * Throws if the machine's {@code swarm doctor} report has failures; otherwise prints its
   * warnings.
   *
   * @param swarmSettings empty if the swarm does not exist yet
   * @param relevant selects the report's checks
   */
  public void examine(String swarmSettings, Predicate<JsonNode> relevant) throws IOException {
    session.sendLine(swarmSettings);
    ObjectNode report = Json.object();
    report
        .putArray("Checks")
        .addAll(
            Json.parse(session.expectLine("examined"))
                .path("Checks")
                .valueStream()
                .filter(relevant)
                .toList());
    List<String> failures = DoctorReportFormatter.lines(report, Finding.Status.FAILED);
    if (!failures.isEmpty()) {
      throw new IOException(session.name() + ": " + String.join("; ", failures));
    }
    DoctorReportFormatter.lines(report, Finding.Status.WARNING)
        .forEach(line -> context.warn("WARNING: " + session.name() + ": " + line));
  }

  public void start() throws IOException {
    session.sendLine("start");
    context.line(
        session.expectLine("started").equals("systemd")
            ? "Started the service swarm.service on " + session.name() + "."
            : "Started 'swarm daemon' on "
                + session.name()
                + ". The machine does not run systemd, so the daemon will not"
                + " start at boot.");
  }
}
