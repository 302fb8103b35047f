package dev.swarm.cli.client.command.spec;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.json.ApiTimeFormatter;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.v1.DrainNodeRequest;
import java.util.List;

/** The options of a drain, for {@code node drain} and {@code whatif}. */
public final class DrainFlags {
  public static final List<Flag> ALL =
      List.of(
          Flag.toggle("allow-pending", "Also stop tasks that fit on no other node"),
          Flag.value(
              "deadline",
              "duration",
              "Stop the tasks that have not moved after this time (default 5m, or 24h if"
                  + " volumes move)"),
          Flag.toggle(
              "leave-volumes", "Move tasks without the data in their local volumes and host paths"),
          Flag.toggle(
              "move-volumes",
              "Move tasks together with their local volumes (the default if they can move)"),
          Flag.toggle(
              "stop-pinned",
              "Stop tasks that are pinned to the node or have local volumes, until the node is"
                  + " active again"));

  private DrainFlags() {}

  public static DrainNodeRequest request(ParsedFlags flags) {
    DrainNodeRequest.Builder request =
        DrainNodeRequest.newBuilder()
            .setAllowPending(flags.on("allow-pending"))
            .setLeaveVolumes(flags.on("leave-volumes"))
            .setMoveVolumes(flags.on("move-volumes"))
            .setStopPinned(flags.on("stop-pinned"));
    flags
        .value("deadline", DurationParser::parseNanos)
        .map(ApiTimeFormatter::duration)
        .ifPresent(request::setDeadline);
    return request.build();
  }
}
