package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.core.progress.MoveProgress;
import dev.swarm.v1.VolumeMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Formats the output of {@code swarm volume ls}, and the progress of moves. */
public final class VolumeFormatter {
  private static final Map<String, String> HEADERS =
      Map.of(
          "Name",
          "NAME",
          "Node",
          "NODE",
          "NodeID",
          "NODE ID",
          "Driver",
          "DRIVER",
          "State",
          "STATE",
          "Kind",
          "KIND",
          "Services",
          "SERVICES",
          "InUse",
          "IN USE",
          "Size",
          "SIZE",
          "Note",
          "NOTE");

  private VolumeFormatter() {}

  /**
   * Formats the copies and cluster volumes as a table, or with the {@code --format} value if it is
   * not empty.
   *
   * @param sizes whether the default table has a column for the size
   */
  public static String table(
      List<JsonNode> copies, List<JsonNode> clusterVolumes, String format, boolean sizes) {
    String table =
        "table {{.Name}}\t{{.Node}}\t{{.Driver}}\t{{.State}}\t{{.Services}}\t"
            + (sizes ? "{{.Size}}\t" : "")
            + "{{.Kind}}\t{{.Note}}";
    return new ListFormatter(table, HEADERS)
        .render(
            format,
            Stream.concat(
                    copies.stream().map(VolumeFormatter::row),
                    clusterVolumes.stream().map(VolumeFormatter::clusterRow))
                .toList());
  }

  /**
   * Formats the progress of a move of known size, such as {@code 40% of 2GiB}.
   *
   * @param exact false rounds down to 10%, for output that prints every change on a new line
   */
  public static String sent(VolumeMove move, boolean exact) {
    return sent(exact ? percentSent(move) : percentSent(move) / 10 * 10, move.getTotalBytes());
  }

  private static String sent(int percent, long totalBytes) {
    return percent + "% of " + HumanReadableUnitFormatter.bytes(totalBytes);
  }

  /** Returns at most 100, although a volume that changes during the copy sends more than once. */
  public static int percentSent(VolumeMove move) {
    boolean copied = move.getState() != VolumeMove.State.COPYING && MoveProgress.isRunning(move);
    return percentSent(copied, move.getSentBytes(), move.getTotalBytes());
  }

  private static int percentSent(boolean copied, long sentBytes, long totalBytes) {
    if (copied) {
      return 100; // data that the destination already had is not sent
    }
    return (int) Math.min(100, 100.0 * sentBytes / Math.max(1, totalBytes));
  }

  private static ObjectNode row(JsonNode copy) {
    return ListFormatter.row(
        Map.of(
            "Name",
            copy.path("Name").asText(),
            "Node",
            copy.path("NodeName").asText(),
            "NodeID",
            copy.path("NodeID").asText(),
            "Driver",
            copy.path("Driver").asText(),
            "State",
            TableValueFormatter.capitalize(copy.path("State").asText().replace('-', ' ')),
            "Services",
            services(copy),
            "Kind",
            copy.path("Kind").asText(),
            "InUse",
            copy.path("InUse").asBoolean(),
            "Size",
            copy.hasNonNull("SizeBytes")
                ? HumanReadableUnitFormatter.bytes(copy.path("SizeBytes").asLong())
                : "N/A",
            "Note",
            note(copy)));
  }

  private static ObjectNode clusterRow(JsonNode volume) {
    JsonNode cluster = volume.path("ClusterVolume");
    ObjectNode copy =
        Json.object()
            .put("Name", volume.path("Name").asText())
            .put("Driver", volume.path("Driver").asText())
            .put("Kind", "cluster")
            .put("InUse", !cluster.path("PublishStatus").isEmpty())
            .put("State", ClusterVolumeFormatter.status(cluster));
    return row(copy)
        .put("Services", services(cluster))
        .put("Note", ClusterVolumeFormatter.error(cluster));
  }

  private static String services(JsonNode volume) {
    return String.join(", ", TableValueFormatter.texts(volume.path("Services")));
  }

  private static String note(JsonNode copy) {
    List<String> notes = new ArrayList<>(TableValueFormatter.texts(copy.path("Notes")));
    if (isRunning(copy.path("Move"))) {
      notes.add(moving(copy.path("Move")));
    }
    return String.join("; ", notes);
  }

  private static boolean isRunning(JsonNode move) {
    String state = move.path("State").asText();
    return move.isObject()
        && !move.path("Ended").asBoolean()
        && !state.equals("done")
        && !state.equals("cancelled");
  }

  private static String moving(JsonNode move) {
    long totalBytes = move.path("TotalBytes").asLong();
    boolean copied = !move.path("State").asText().equals("copying");
    int percent = percentSent(copied, move.path("SentBytes").asLong(), totalBytes);
    return "moving to "
        + move.path("DestinationNodeName").asText()
        + (totalBytes == 0 ? "" : " (" + sent(percent, totalBytes) + ")");
  }
}
