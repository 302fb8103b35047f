package dev.swarm.cli.client.command.system;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.DoctorReportFormatter;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.config.DaemonConfigSources;
import dev.swarm.cli.config.DaemonOption;
import dev.swarm.cli.config.DaemonSettings;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.doctor.DaemonSwarmStatus;
import dev.swarm.cli.doctor.HostCheckRunner;
import dev.swarm.cli.doctor.LocalCommandAndFileAccess;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.install.doctor.Finding;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.net.Subnet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Implements {@code swarm doctor}, which checks whether this host can be a node. Exits with 1 if a
 * check fails; warnings do not count.
 */
public final class DoctorCommand {
  private DoctorCommand() {}

  public static Command command() {
    return Command.of(
        "doctor",
        "",
        0,
        0,
        "Check whether this host can be a node, and suggest remedies",
        List.of(
            Flag.value(
                "data-path-port",
                "uint32",
                "UDP port of the swarm's overlay traffic (default 4789)"),
            Flag.value(
                "engine",
                "URL",
                "Socket of the container engine, or none (default: as in the daemon's"
                    + " configuration)"),
            Flag.value("format", "string", "\"json\" or a Go template").withLetter('f'),
            Flag.list(
                "manager", "list", "Address of a manager that this host must reach (HOST[:PORT])"),
            Flag.list(
                "subnet", "list", "Overlay subnet of the swarm that this host will join (CIDR)")),
        DoctorCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    HostCheckRunner.Request request = request(commandContext, parsedFlags);
    if (commandContext.api().endpoint().isRemote()) {
      commandContext.warn(
          "WARNING: 'swarm doctor' checks this machine, not " + commandContext.api().endpoint());
    }
    // A daemon that is reached over TCP may run on another host.
    Optional<DaemonSwarmStatus> daemon =
        commandContext.api().endpoint() instanceof Endpoint.Unix
            ? DaemonSwarmStatus.read(commandContext.api())
            : Optional.empty();
    List<Finding> findings =
        HostCheckRunner.examine(new LocalCommandAndFileAccess(), request, daemon);
    JsonNode report = DoctorReportFormatter.json(findings);
    String format = parsedFlags.text("format");
    switch (format) {
      case "" -> commandContext.print(DoctorReportFormatter.render(findings));
      case "json" -> commandContext.line(Json.text(report));
      default -> commandContext.print(InspectOutputFormatter.render(List.of(report), format));
    }
    return findings.stream().anyMatch(finding -> finding.status() == Finding.Status.FAILED) ? 1 : 0;
  }

  private static HostCheckRunner.Request request(
      CommandContext commandContext, ParsedFlags parsedFlags) throws IOException {
    List<String> problems = new ArrayList<>();
    DaemonSettings daemon =
        DaemonConfigSources.of("", commandContext.clientEnvironment().environment(), Map.of())
            .read(problems);
    problems.forEach(commandContext::warn);
    int dataPathPort = parsedFlags.value("data-path-port", DoctorCommand::port).orElse(0);
    List<HostPort> managers = parsedFlags.values("manager", HostPort::manager);
    List<Subnet> subnets = parsedFlags.values("subnet", DoctorCommand::subnet);
    Optional<Optional<Endpoint>> engine = parsedFlags.value("engine", DoctorCommand::engine);
    try {
      String listen = daemon.text(DaemonOption.LISTEN_ADDR);
      return new HostCheckRunner.Request(
          engine.orElseGet(() -> engine(daemon.text(DaemonOption.ENGINE))),
          HostPort.parse(listen, HostPort.SWARM_PORT).port(),
          dataPathPort,
          managers,
          subnets);
    } catch (IllegalArgumentException e) {
      throw new IOException("the daemon's configuration is invalid: " + e.getMessage(), e);
    }
  }

  private static Optional<Endpoint> engine(String text) {
    return text.equals("none") ? Optional.empty() : Optional.of(Endpoint.parse(text));
  }

  private static int port(String text) {
    if (!text.matches("[1-9][0-9]{0,4}") || Integer.parseInt(text) > 65_535) {
      throw new InvalidValueException("a port from 1 to 65535", text);
    }
    return Integer.parseInt(text);
  }

  private static Subnet subnet(String text) {
    return Subnet.parse(text)
        .orElseThrow(() -> new InvalidValueException("a subnet, as in 10.0.0.0/24", text));
  }
}
