package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.progress.MoveProgress;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.v1.VolumeMove;
import docker.swarmkit.v1.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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
      List<VolumeCopy> copies, List<Volume> clusterVolumes, String format, boolean sizes) {
    String table =
        "table {{.Name}}\t{{.Node}}\t{{.Driver}}\t{{.State}}\t{{.Services}}\t"
            + (sizes ? "{{.Size}}\t" : "")
            + "{{.Kind}}\t{{.Note}}";
    return new ListFormatter(table, HEADERS)
        .render(
            format,
            Stream.concat(
                    copies.stream().map(VolumeFormatter::row),
                    clusterVolumes.stream().map(VolumeFormatter::row))
                .toList());
  }

  /**
   * Formats the progress of a move of known size, such as {@code 40% of 2GiB}.
   *
   * @param exact false rounds down to 10%, for output that prints every change on a new line
   */
  public static String sent(VolumeMove move, boolean exact) {
    int percent = exact ? percentSent(move) : percentSent(move) / 10 * 10;
    return percent + "% of " + HumanReadableUnitFormatter.bytes(move.getTotalBytes());
  }

  /** Returns at most 100, although a volume that changes during the copy sends more than once. */
  public static int percentSent(VolumeMove move) {
    if (move.getState() != VolumeMove.State.COPYING && MoveProgress.isRunning(move)) {
      return 100; // data that the destination already had is not sent
    }
    return (int) Math.min(100, 100.0 * move.getSentBytes() / Math.max(1, move.getTotalBytes()));
  }

  private static ObjectNode row(VolumeCopy copy) {
    return ListFormatter.row(
        Map.of(
            "Name",
            copy.getName(),
            "Node",
            copy.getNodeName(),
            "NodeID",
            copy.getNodeId(),
            "Driver",
            copy.getDriver(),
            "State",
            TableValueFormatter.capitalize(
                copy.getState().name().toLowerCase(Locale.ROOT).replace('_', ' ')),
            "Services",
            String.join(", ", copy.getServicesList()),
            "Kind",
            copy.getKind(),
            "InUse",
            copy.getInUse(),
            "Size",
            copy.hasSizeBytes() ? HumanReadableUnitFormatter.bytes(copy.getSizeBytes()) : "N/A",
            "Note",
            note(copy)));
  }

  private static ObjectNode row(Volume volume) {
    VolumeCopy.Builder common =
        VolumeCopy.newBuilder()
            .setName(volume.getSpec().getAnnotations().getName())
            .setDriver(volume.getSpec().getDriver().getName())
            .setKind("cluster")
            .addAllServices(volume.getServicesList())
            .setInUse(volume.getPublishStatusCount() > 0);
    return row(common.build())
        .put("State", TableValueFormatter.capitalize(ClusterVolumeFormatter.status(volume)))
        .put("Note", ClusterVolumeFormatter.error(volume));
  }

  private static String note(VolumeCopy copy) {
    List<String> notes = new ArrayList<>();
    if (!copy.getDataLeftOn().isEmpty()) {
      notes.add("started without the data on " + copy.getDataLeftOn());
    }
    if (!copy.getConflictsWith().isEmpty()) {
      notes.add("conflicts with the copy on " + copy.getConflictsWith());
    }
    if (copy.getUniqueWrites()) {
      notes.add("may have writes that no other copy has");
    }
    if (copy.hasMove() && MoveProgress.isRunning(copy.getMove())) {
      notes.add(moving(copy.getMove()));
    }
    return String.join("; ", notes);
  }

  private static String moving(VolumeMove move) {
    return "moving to "
        + move.getDestinationNodeName()
        + (move.getTotalBytes() == 0 ? "" : " (" + sent(move, true) + ")");
  }
}
