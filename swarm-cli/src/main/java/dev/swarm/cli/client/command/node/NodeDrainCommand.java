package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.spec.DrainFlags;
import dev.swarm.cli.client.render.HumanReadableUnitFormatter;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.client.render.OutputTemplate;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.DrainJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.progress.DrainProgress;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.DrainStatus;
import dev.swarm.v1.DrainedTask;
import dev.swarm.v1.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Implements {@code swarm node drain}. Exits with 1 if it waits and the deadline stops a task. */
public final class NodeDrainCommand {
  private static final List<Flag> OWN_FLAGS =
      List.of(
          Flag.value("format", "string", "\"json\" or a Go template").withLetter('f'),
          Flag.toggle("status", "Show the progress of a drain without starting one"),
          Flag.toggle("wait", "Show progress until the drain is complete"));

  private NodeDrainCommand() {}

  public static Command command() {
    return Command.of(
        "node drain",
        "NODE",
        1,
        1,
        "Move a node's tasks to other nodes under each service's update policy",
        Stream.concat(DrainFlags.ALL.stream(), OWN_FLAGS.stream())
            .sorted(Comparator.comparing(Flag::name))
            .toList(),
        NodeDrainCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    DrainNodeRequest request = DrainFlags.request(flags);
    if (flags.on("status") && !request.equals(DrainNodeRequest.getDefaultInstance())) {
      throw UsageError.conflict(
          "--status does not start a drain, so it can be combined only with --wait and --format");
    }
    String format = flags.text("format");
    if (!format.isEmpty() && !format.equals("json")) {
      var _ = OutputTemplate.parse(format); // an invalid template must fail before the drain starts
    }
    RequestTarget target = NodeDrainWatcher.target(context.nodeReference(operands.getFirst()));
    JsonNode status =
        flags.on("status")
            ? context.api().get(target)
            : context.api().post(target, DrainJsonMappings.REQUEST.write(request));
    NodeDrainWatcher.parse(status).getWarningsList().forEach(context::warn);

    if (format.isEmpty()) {
      status = follow(context, operands.getFirst(), status, flags.on("wait"));
    } else {
      status = flags.on("wait") ? new NodeDrainWatcher(context, _ -> {}).await(status) : status;
      context.print(
          format.equals("json")
              ? Json.text(status) + "\n"
              : InspectOutputFormatter.render(List.of(status), format));
    }
    List<String> forced =
        NodeDrainWatcher.parse(status).getTasksList().stream()
            .filter(DrainedTask::getForced)
            .map(DrainedTask::getName)
            .toList();
    boolean immediate = request.hasDeadline() && Durations.toJava(request.getDeadline()).isZero();
    if (flags.on("wait") && !forced.isEmpty() && !immediate) {
      throw new IOException(
          "the deadline passed before these tasks had a running replacement: %s. Run 'swarm service ps' for the cause"
              .formatted(String.join(", ", forced)));
    }
    return 0;
  }

  /**
   * Prints the drain's progress, and returns the last status. Advised commands repeat the user's
   * {@code reference} to the node, because another node may have the same host name.
   */
  private static JsonNode follow(
      CommandContext context, String reference, JsonNode first, boolean wait) throws IOException {
    DrainStatus status = NodeDrainWatcher.parse(first);
    String node = Printable.of(status.getHostname());
    NodeDrainWatcher watcher = new NodeDrainWatcher(context, context::line);
    if (!wait && !status.getDraining()) {
      context.line("Node %s is not draining.".formatted(node));
      return first;
    }
    if (status.getDraining() && !status.getComplete()) {
      context.line("Draining node %s%s.".formatted(node, timeLeft(context, status)));
    }
    var _ = watcher.show(status);
    JsonNode last = wait ? watcher.await(first) : first;
    context.line(
        wait || DrainProgress.of(status).getState() == Progress.State.DONE
            ? "Node %s is drained. To use it again, run 'swarm node update --availability active %s'."
                .formatted(node, reference)
            : "To follow the drain, run 'swarm node drain --status --wait %s'."
                .formatted(reference));
    return last;
  }

  private static String timeLeft(CommandContext context, DrainStatus status) {
    if (!status.hasDeadline()) {
      return "";
    }
    Duration left =
        Duration.between(
            context.clientEnvironment().clock().instant(), Durations.toJava(status.getDeadline()));
    long seconds = Math.ceilDiv(left.toMillis(), 1000);
    String time =
        seconds < 2 * 3600
            ? seconds + " s"
            : HumanReadableUnitFormatter.human(Duration.ofSeconds(seconds));
    return seconds > 0 ? "; tasks that remain after %s are stopped".formatted(time) : "";
  }
}
