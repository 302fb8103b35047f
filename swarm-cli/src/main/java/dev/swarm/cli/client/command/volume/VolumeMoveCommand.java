package dev.swarm.cli.client.command.volume;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.client.command.framework.ProgressDisplay.Line;
import dev.swarm.cli.client.render.VolumeFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.VolumeJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.progress.MoveProgress;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.Progress;
import dev.swarm.v1.VolumeMove;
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
        cancel
            ? null
            : VolumeJsonMappings.MOVE_REQUEST.write(
                MoveVolumeRequest.newBuilder()
                    .setDestination(context.nodeReference(operands.getLast()))
                    .build());
    VolumeMove move = parse(context.api().post(target, request));
    if (MoveProgress.isRunning(move) && !flags.on("quiet")) {
      VolumeRequests.print(
          context,
          (cancel ? "Cancelling the move of " : "Moving ") + MoveProgress.describe(move) + ".");
    }
    VolumeMove last = flags.on("detach") ? move : await(context, move, flags.on("quiet"));
    Progress progress = MoveProgress.of(move, last);
    if (progress.getState() == Progress.State.DONE) {
      if (cancel) {
        throw new IOException(
            "cannot cancel the move of " + MoveProgress.describe(move) + ": it is complete");
      }
      VolumeRequests.print(
          context,
          "Moved %s. To delete the old copy, run 'swarm volume rm --node %s %s'."
              .formatted(MoveProgress.describe(move), move.getSourceNodeId(), move.getName()));
    } else if (cancel
        && progress.getState() == Progress.State.FAILED
        && last.getId().equals(move.getId())) {
      VolumeRequests.print(
          context, "Volume %s stays on %s.".formatted(move.getName(), move.getSourceNodeName()));
    } else {
      DaemonPoller.requireSuccess(progress);
    }
    return 0;
  }

  private static VolumeMove await(CommandContext context, VolumeMove first, boolean quiet)
      throws IOException {
    ProgressDisplay display = ProgressDisplay.of(context, quiet);
    RequestTarget target =
        VolumeRequests.target(first.getName(), "move").with("node", first.getSourceNodeId());
    return new DaemonPoller(context, "the move")
        .await(
            first,
            () -> parse(context.api().get(target)),
            move -> {
              Progress progress = MoveProgress.of(first, move);
              if (progress.getState() == Progress.State.WAITING) {
                display.show(lines(move, context.clientEnvironment().terminal()));
              }
              return progress;
            });
  }

  private static VolumeMove parse(JsonNode json) {
    return VolumeJsonMappings.MOVE.readResponse(VolumeMove.class, json);
  }

  private static List<Line> lines(VolumeMove move, boolean exact) {
    Line status = Line.plain("status", Printable.of(move.getMessage()));
    if (move.getTotalBytes() == 0) {
      return List.of(status);
    }
    return List.of(
        status,
        new Line(
            "sent", VolumeFormatter.sent(move, exact), VolumeFormatter.percentSent(move), 100));
  }
}
