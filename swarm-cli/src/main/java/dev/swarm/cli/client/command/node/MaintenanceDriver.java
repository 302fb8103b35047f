package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.render.MaintenanceFormatter;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.port.Reason;
import dev.swarm.core.text.Printable;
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
  private final ObjectNode request = Json.object();
  private final Set<String> warned = new HashSet<>();
  private JsonNode status;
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
    status = first;
    request.put("ClientID", first.path("ClientID").asText()).put("ReadsBootID", host.isRemote());
  }

  /** Returns the final status, once the run has completed, stopped or been aborted. */
  JsonNode run() throws IOException, InterruptedException {
    while (status.path("State").asText().equals("running")) {
      status
          .path("Warnings")
          .valueStream()
          .map(JsonNode::asText)
          .filter(warned::add)
          .forEach(commandContext::warn);
      JsonNode current = status.path("Current");
      show(MaintenanceFormatter.progress(status));
      act(current.path("ID").asText(), current.path("Phase").asText());
      status = retrying(() -> commandContext.api().post(ADVANCE, request));
      if (status.path("Current").equals(current)) {
        poller.pause();
      } else if (MaintenanceFormatter.isDone(status, current)) {
        say(current, "done");
      } else if (status.path("Current").path("Phase").asText().equals("recovering")) {
        say(current, "availability restored");
      }
    }
    return status;
  }

  private void act(String id, String phase) throws IOException, InterruptedException {
    request.remove("BootID");
    if (phase.equals("checking") && host.isRemote() && !tested.equals(id)) {
      // A wrong key or user must not cost a drain, which stops the node's pinned tasks.
      tested = id;
      if (!execute(id, HostCommand.PROBE, this::showOutput, _ -> {}).progress().started()) {
        request.putObject("Report").put("NodeID", id).put("Result", "not-started");
      }
    } else if (phase.equals("command")
        && !request.path("Report").path("NodeID").asText().equals(id)) {
      HostCommand.Result result = execute(id, command, this::showOutput, now -> announce(id, now));
      report(id, result.progress())
          .put("Result", result.progress().started() ? "exited" : "not-started")
          .put("ExitCode", result.exitCode());
    } else if (status.path("WantsBootID").asBoolean() && host.isRemote()) {
      request.put("BootID", execute(id, HostCommand.PROBE, _ -> {}, _ -> {}).progress().bootId());
    }
  }

  private HostCommand.Result execute(
      String id, String script, Consumer<String> output, Consumer<HostCommand.Progress> changes)
      throws IOException, InterruptedException {
    JsonNode node = retrying(() -> commandContext.node(id));
    try {
      return host.run(node, script, output, changes);
    } catch (IOException e) {
      output.accept(Reason.of(e));
      return new HostCommand.Result(new HostCommand.Progress(false, "", false), 0);
    }
  }

  private ObjectNode report(String id, HostCommand.Progress now) {
    return request
        .putObject("Report")
        .put("NodeID", id)
        .put("BootID", now.bootId())
        .put("Reboot", now.reboot());
  }

  /** Stores a reboot announcement immediately, because the reboot may end this client. */
  private void announce(String id, HostCommand.Progress now) {
    report(id, now).put("Result", "running");
    try {
      commandContext.api().post(ADVANCE, request);
    } catch (IOException e) {
      // The final report repeats the announcement.
    }
  }

  /** Retries for the run's timeout, because the command may restart the daemon or the leader. */
  private JsonNode retrying(DaemonPoller.Requests<JsonNode> call) throws IOException {
    try {
      return poller.retry(
          call,
          Duration.ofNanos(status.path("Options").path("Timeout").asLong()),
          e -> say(status.path("Current"), "waiting for the manager: " + Reason.of(e)));
    } catch (IOException e) {
      throw DaemonPoller.isPermanent(e)
          ? e
          : new IOException(
              "cannot continue the maintenance: "
                  + Reason.of(e)
                  + "\n"
                  + "To continue on any manager, run 'swarm node maintain --resume --run COMMAND'",
              e);
    }
  }

  private void showOutput(String line) {
    print(
        Printable.of(status.path("Current").path("Name").asText()) + " | " + Printable.lines(line));
  }

  private void say(JsonNode node, String text) {
    show(node.path("Name").asText() + ": " + text);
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
