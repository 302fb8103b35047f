package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.render.MaintenanceFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiTimeFormatter;
import dev.swarm.cli.json.MaintenanceJsonMappings;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.v1.AdvanceMaintenanceRequest;
import dev.swarm.v1.CommandReport;
import dev.swarm.v1.CommandReport.Result;
import dev.swarm.v1.MaintenanceRun.State;
import dev.swarm.v1.MaintenanceStatus;
import dev.swarm.v1.NodeMaintenance.Phase;
import docker.swarmkit.v1.Node;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The client's side of a maintenance run: asks the leader for each step, runs the command when a
 * node is drained, and reports only how the command ended.
 */
final class MaintenanceDriver {
  private static final RequestTarget ADVANCE = RequestTarget.of("swarm", "maintenance", "advance");

  private final CommandContext commandContext;
  private final DaemonPoller poller;
  private final HostCommand host;
  private final String command;
  private final PrintStream progress;
  private final AdvanceMaintenanceRequest.Builder request = AdvanceMaintenanceRequest.newBuilder();
  private final Set<String> warned = new HashSet<>();
  private JsonNode reply;
  private MaintenanceStatus status;
  private String lastLine = "";

  /** The last node whose SSH connection was tested. */
  private String tested = "";

  /** Creates a driver from the reply to a start or resume request. */
  MaintenanceDriver(
      CommandContext commandContext,
      HostCommand host,
      String command,
      PrintStream progress,
      JsonNode first) {
    this.commandContext = commandContext;
    this.poller = new DaemonPoller(commandContext, "the maintenance");
    this.host = host;
    this.command = command;
    this.progress = progress;
    reply = first;
    status = read(first);
    request.setClientId(status.getClientId()).setReadsBootId(host.isRemote());
  }

  /** Returns the last reply, once the run has completed, stopped or been aborted. */
  JsonNode run() throws IOException, InterruptedException {
    while (status.getState() == State.RUNNING) {
      status.getWarningsList().stream().filter(warned::add).forEach(commandContext::warn);
      MaintenanceStatus.Entry current = status.getCurrent();
      show(MaintenanceFormatter.progress(status));
      act(current.getId(), current.getPhase());
      reply = retrying(this::advance);
      status = read(reply);
      if (status.getCurrent().equals(current)) {
        poller.pause();
      } else if (MaintenanceFormatter.isDone(status, current)) {
        printProgress(current, "done");
      } else if (status.getCurrent().getPhase() == Phase.RECOVERING) {
        printProgress(current, "availability restored");
      }
    }
    return reply;
  }

  private void act(String id, Phase phase) throws IOException, InterruptedException {
    request.clearBootId();
    if (phase == Phase.CHECKING && host.isRemote() && !tested.equals(id)) {
      // A wrong key or user must not cost a drain, which stops the node's pinned tasks.
      tested = id;
      HostCommand.Progress probe =
          execute(id, HostCommand.PROBE, this::showOutput, _ -> {}).progress();
      if (probe.started()) {
        request
            .getReachedHostBuilder()
            .setNodeId(id)
            .setHostname(probe.hostname())
            .setBootId(probe.bootId());
      } else {
        request.setReport(CommandReport.newBuilder().setNodeId(id).setResult(Result.NOT_STARTED));
      }
    } else if (phase == Phase.COMMAND && !request.getReport().getNodeId().equals(id)) {
      HostCommand.Result result = execute(id, command, this::showOutput, now -> announce(id, now));
      report(id, result.progress())
          .setResult(result.progress().started() ? Result.EXITED : Result.NOT_STARTED)
          .setExitCode(result.exitCode());
    } else if (status.getWantsBootId() && host.isRemote()) {
      request.setBootId(execute(id, HostCommand.PROBE, _ -> {}, _ -> {}).progress().bootId());
    }
  }

  private HostCommand.Result execute(
      String id, String script, Consumer<String> output, Consumer<HostCommand.Progress> changes)
      throws IOException, InterruptedException {
    Node node = retrying(() -> ApiObjects.node(commandContext, id));
    try {
      return host.run(node, script, output, changes);
    } catch (IOException e) {
      output.accept(Reason.of(e));
      return new HostCommand.Result(new HostCommand.Progress(false, "", "", false), 0);
    }
  }

  private CommandReport.Builder report(String id, HostCommand.Progress now) {
    return request
        .getReportBuilder()
        .clear()
        .setNodeId(id)
        .setBootId(now.bootId())
        .setReboot(now.reboot());
  }

  /** Stores a reboot announcement immediately, because the reboot may end this client. */
  private void announce(String id, HostCommand.Progress now) {
    report(id, now).setResult(Result.RUNNING);
    try {
      advance();
    } catch (IOException e) {
      // The final report repeats the announcement.
    }
  }

  private JsonNode advance() throws IOException {
    return commandContext
        .api()
        .post(ADVANCE, MaintenanceJsonMappings.ADVANCE.write(request.build()));
  }

  static MaintenanceStatus read(JsonNode status) {
    return MaintenanceJsonMappings.STATUS.readResponse(MaintenanceStatus.class, status);
  }

  /** Retries for the run's timeout, because the command may restart the daemon or the leader. */
  private <T> T retrying(DaemonPoller.Requests<T> call) throws IOException {
    try {
      return poller.retry(
          call,
          Duration.ofNanos(ApiTimeFormatter.nanos(status.getOptions().getTimeout())),
          e -> printProgress(status.getCurrent(), "waiting for the manager: " + Reason.of(e)));
    } catch (IOException e) {
      throw DaemonPoller.isPermanent(e)
          ? e
          : new IOException(
              "cannot continue the maintenance: "
                  + Reason.of(e)
                  + "\n"
                  + "To continue on any manager, run 'swarm node maintain --resume --run COMMAND'"
                  + " with the run's --local, --sudo or SSH flags",
              e);
    }
  }

  private void showOutput(String line) {
    print(Printable.of(status.getCurrent().getName()) + " | " + Printable.lines(line));
  }

  private void printProgress(MaintenanceStatus.Entry node, String text) {
    show(node.getName() + ": " + text);
  }

  private void show(String line) {
    if (!line.isEmpty() && !line.equals(lastLine)) {
      lastLine = line;
      print(Printable.of(line));
    }
  }

  private void print(String line) {
    progress.print(line + "\n");
    progress.flush();
  }
}
