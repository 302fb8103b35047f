package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Duration;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.MaintenanceFormatter;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.Sudo;
import dev.swarm.cli.json.ApiTimeFormatter;
import dev.swarm.cli.json.MaintenanceJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.v1.MaintenanceOptions;
import dev.swarm.v1.MaintenanceRun;
import dev.swarm.v1.MaintenanceStatus;
import dev.swarm.v1.ResumeMaintenanceRequest;
import dev.swarm.v1.StartMaintenanceRequest;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Implements {@code swarm node maintain}, which drains one node at a time and runs the operator's
 * command for it. The command never leaves this client, except over SSH.
 */
public final class NodeMaintainCommand {
  private static final RequestTarget MAINTENANCE = RequestTarget.of("swarm", "maintenance");

  private final CommandContext commandContext;
  private final ParsedFlags flags;

  private NodeMaintainCommand(CommandContext commandContext, ParsedFlags flags) {
    this.commandContext = commandContext;
    this.flags = flags;
  }

  public static Command command() {
    return Command.of(
        "node maintain",
        "[NODE...]",
        0,
        Command.ANY,
        "Drain nodes one at a time and run a command on each, such as an upgrade",
        List.of(
            Flag.toggle("abort", "End the unfinished run"),
            Flag.toggle("all", "Maintain every node"),
            Flag.toggle("allow-pending", "Drain even if a task has no room on another node"),
            Flag.toggle("allow-quorum-loss", "Maintain a manager that the quorum depends on"),
            Flag.value("deadline", "duration", "Time after which a drain stops the remaining tasks")
                .withDefault("5m"),
            Flag.value("format", "string", "Print the result as \"json\" or \"table\"")
                .withChoices("json", "table"),
            SshFlags.IDENTITY,
            Flag.toggle("local", "Run the command on this machine instead of over SSH"),
            Flag.value(
                    "monitor", "duration", "Time for which health must be stable after each node")
                .withDefault("15s"),
            Flag.toggle("reboot", "The command reboots the host: wait for that reboot"),
            Flag.toggle("resume", "Continue the unfinished run"),
            Flag.value(
                    "run",
                    "command",
                    "Shell command for each node, which the SWARM_NODE_* variables describe")
                .notEmpty(),
            Flag.toggle("skip", "With --resume, leave out the node at which the run stopped"),
            SshFlags.HOST,
            SshFlags.PORT,
            SshFlags.USER,
            Flag.toggle("status", "Show the progress of the latest run"),
            Flag.toggle("sudo", "Run the command as root, with passwordless sudo"),
            Flag.value("timeout", "duration", "Limit of each wait, such as for a reboot")
                .withDefault("10m")),
        (commandContext, flags, nodes) ->
            new NodeMaintainCommand(commandContext, flags).run(nodes));
  }

  private int run(List<String> nodes) throws IOException {
    long modes = Stream.of("all", "resume", "status", "abort").filter(flags::on).count();
    if (modes + (nodes.isEmpty() ? 0 : 1) != 1) {
      throw UsageError.conflict(
          "'swarm node maintain' takes exactly one of NODE..., --all, --resume, --status and"
              + " --abort");
    }
    if (flags.on("status") || flags.on("abort")) {
      return report(flags.on("abort") ? "abort" : "status");
    }
    if (flags.text("run").isBlank()) {
      throw UsageError.conflict(
          "'swarm node maintain' needs --run COMMAND, also with --resume: the swarm does not store"
              + " the command");
    }
    if (flags.on("skip") && !flags.on("resume")) {
      throw UsageError.conflict("--skip needs --resume");
    }
    HostCommand host =
        new HostCommand(
            ssh(),
            flags.on("sudo") ? Sudo.ALWAYS : Sudo.NEVER,
            commandContext.clientEnvironment().environment());
    MaintenanceOptions options = options();
    return drive(host, flags.on("resume") ? resume(options) : start(options, nodes));
  }

  private int report(String mode) throws IOException {
    for (String name : flags.names()) {
      if (!name.equals(mode) && !name.equals("format") && !name.equals("host")) {
        throw UsageError.conflict("--" + mode + " cannot be combined with --" + name);
      }
    }
    JsonNode status =
        mode.equals("abort")
            ? commandContext.api().post(RequestTarget.of("swarm", "maintenance", "abort"), null)
            : commandContext.api().get(MAINTENANCE);
    commandContext.print(
        isJson()
            ? Json.text(status) + "\n"
            : MaintenanceFormatter.render(MaintenanceDriver.read(status)));
    return 0;
  }

  private JsonNode start(MaintenanceOptions options, List<String> nodes) throws IOException {
    StartMaintenanceRequest.Builder request =
        StartMaintenanceRequest.newBuilder().setAll(flags.on("all")).setOptions(options);
    for (String node : nodes) {
      request.addNodeIds(commandContext.nodeReference(node));
    }
    return commandContext
        .api()
        .post(MAINTENANCE, MaintenanceJsonMappings.START.write(request.build()));
  }

  private JsonNode resume(MaintenanceOptions options) throws IOException {
    ResumeMaintenanceRequest.Builder request =
        ResumeMaintenanceRequest.newBuilder().setOptions(options);
    if (flags.on("skip")) {
      request.setSkipNodeId(
          MaintenanceDriver.read(commandContext.api().get(MAINTENANCE)).getCurrent().getId());
    }
    return commandContext
        .api()
        .post(
            RequestTarget.of("swarm", "maintenance", "resume"),
            MaintenanceJsonMappings.RESUME.write(request.build()));
  }

  private int drive(HostCommand host, JsonNode first) throws IOException {
    PrintStream progress = isJson() ? commandContext.err() : commandContext.out();
    MaintenanceStatus status = MaintenanceDriver.read(first);
    if (status.hasCurrent()) {
      progress.print(
          MaintenanceFormatter.plan(status)
              + "\nIf this client ends, continue on any manager with --resume.\n");
    }
    JsonNode last;
    try {
      last = new MaintenanceDriver(commandContext, host, flags.text("run"), progress, first).run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
    status = MaintenanceDriver.read(last);
    boolean completed = status.getState() == MaintenanceRun.State.COMPLETED;
    if (isJson()) {
      commandContext.line(Json.text(last));
    }
    (completed ? progress : commandContext.err())
        .print(MaintenanceFormatter.summary(status) + "\n");
    return completed ? 0 : 1;
  }

  private Optional<SshOptions> ssh() {
    if (!flags.on("local")) {
      return Optional.of(SshFlags.read(flags));
    }
    if (SshFlags.hasAny(flags) || flags.on("sudo")) {
      throw UsageError.conflict(
          "--local cannot be combined with --identity, --sudo or the --ssh-* flags");
    }
    return Optional.empty();
  }

  /** Includes only the given flags, so that a resumed run keeps its other settings. */
  private MaintenanceOptions options() {
    MaintenanceOptions.Builder options = MaintenanceOptions.newBuilder();
    toggle("reboot").ifPresent(options::setReboot);
    toggle("allow-quorum-loss").ifPresent(options::setAllowQuorumLoss);
    toggle("allow-pending").ifPresent(options::setAllowPending);
    duration("deadline").ifPresent(options::setDrainDeadline);
    duration("timeout").ifPresent(options::setTimeout);
    duration("monitor").ifPresent(options::setMonitor);
    return options.build();
  }

  private Optional<Boolean> toggle(String flag) {
    return flags.has(flag) ? Optional.of(flags.on(flag)) : Optional.empty();
  }

  private Optional<Duration> duration(String flag) {
    return flags.value(flag, DurationParser::parseNanos).map(ApiTimeFormatter::duration);
  }

  private boolean isJson() {
    return flags.text("format").equals("json");
  }
}
