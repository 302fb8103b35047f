package dev.swarm.cli.client.command.volume;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.client.command.framework.ProgressDisplay.Line;
import dev.swarm.cli.client.command.framework.ProgressDisplay.OutputMode;
import dev.swarm.cli.client.model.VolumeMove;
import dev.swarm.cli.client.render.VolumeFormatter;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.text.Printable;
import java.io.IOException;
import java.util.List;

/**
 * Implements {@code swarm volume move}. The managers run the move, so it continues if the command
 * is interrupted.
 */
public final class VolumeMoveCommand {
  private VolumeMoveCommand() {}

  public static Command command() {
    return Command.of(
        "volume move",
        "VOLUME [NODE]",
        1,
        2,
        "Move a volume's data and the tasks that use it to another node",
        List.of(
            Flag.toggle("cancel", "Cancel the volume's move; takes no NODE"),
            Flag.toggle("detach", "Exit immediately instead of waiting for the move")
                .withLetter('d'),
            VolumeRequests.nodeFlag("from", "Node whose copy to move, if there are several"),
            Flag.toggle("quiet", "Suppress progress output").withLetter('q')),
        VolumeMoveCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    boolean cancel = flags.on("cancel");
    if (cancel != (operands.size() == 1)) {
      throw UsageError.conflict("'swarm volume move' takes either a destination node or --cancel");
    }
    RequestTarget target =
        VolumeRequests.onNode(
            context,
            VolumeRequests.target(operands.getFirst(), cancel ? "cancel-move" : "move"),
            flags.text("from"));
    JsonNode request =
        cancel ? null : Json.object().put("Destination", context.nodeReference(operands.getLast()));
    VolumeMove move = VolumeMove.parse(context.api().post(target, request));
    if (move.isRunning() && !flags.on("quiet")) {
      VolumeRequests.print(
          context, (cancel ? "Cancelling the move of " : "Moving ") + describe(move) + ".");
    }
    if (!flags.on("detach")) {
      move = await(context, move, flags.on("quiet"));
    }
    report(context, move, cancel);
    return 0;
  }

  private static VolumeMove await(CommandContext context, VolumeMove first, boolean quiet)
      throws IOException {
    OutputMode visible =
        context.clientEnvironment().terminal() ? OutputMode.TERMINAL : OutputMode.PLAIN;
    ProgressDisplay display =
        new ProgressDisplay(context.out(), quiet ? OutputMode.SILENT : visible);
    DaemonPoller poller = new DaemonPoller(context, "the move");
    RequestTarget target =
        VolumeRequests.target(first.volume(), "move").with("node", first.sourceId());
    VolumeMove move = first;
    while (move.isRunning()) {
      display.show(progress(move, visible == OutputMode.TERMINAL));
      poller.pause();
      move = VolumeMove.parse(poller.get(target));
      if (!move.id().equals(first.id())) {
        throw new IOException(
            "the move of %s has ended and another has started; run 'swarm volume inspect %s'"
                .formatted(describe(first), first.volume()));
      }
    }
    return move;
  }

  private static List<Line> progress(VolumeMove move, boolean exact) {
    Line status = Line.plain("status", Printable.of(move.message()));
    if (move.totalBytes() == 0) {
      return List.of(status);
    }
    return List.of(
        status, new Line("sent", VolumeFormatter.sent(move, exact), move.percentSent(), 100));
  }

  /** Prints the outcome, and throws if the user did not ask for that outcome. */
  private static void report(CommandContext context, VolumeMove move, boolean cancel)
      throws IOException {
    switch (move.outcome()) {
      case RUNNING -> {}
      case DONE -> {
        if (cancel) {
          throw new IOException("cannot cancel the move of " + describe(move) + ": it is complete");
        }
        VolumeRequests.print(
            context,
            "Moved %s. To delete the old copy, run 'swarm volume rm --node %s %s'."
                .formatted(describe(move), move.source(), move.volume()));
      }
      case CANCELLED, FAILED -> {
        if (!cancel) {
          throw new IOException(
              move.outcome() == VolumeMove.Outcome.CANCELLED
                  ? "the move of " + describe(move) + " was cancelled"
                  : "cannot move " + describe(move) + ": " + move.message());
        }
        VolumeRequests.print(
            context, "Volume %s stays on %s.".formatted(move.volume(), move.source()));
      }
    }
  }

  private static String describe(VolumeMove move) {
    return "volume %s from %s to %s".formatted(move.volume(), move.source(), move.destination());
  }
}
