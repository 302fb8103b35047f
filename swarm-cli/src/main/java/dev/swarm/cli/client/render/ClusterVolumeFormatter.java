package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Formats the output of {@code swarm volume ls --cluster}. */
public final class ClusterVolumeFormatter {
  private static final String TABLE =
      "table {{.Name}}\t{{.Group}}\t{{.Driver}}\t{{.Availability}}\t{{.Status}}";
  private static final Map<String, String> HEADERS =
      Map.of(
          "ID", "ID",
          "Name", "VOLUME NAME",
          "Group", "GROUP",
          "Driver", "DRIVER",
          "Availability", "AVAILABILITY",
          "Status", "STATUS",
          "Error", "ERROR");

  private ClusterVolumeFormatter() {}

  /** Formats the volumes as Docker's table, with a column for errors if a volume has one. */
  public static String table(List<JsonNode> volumes, String format) {
    boolean failing =
        volumes.stream().anyMatch(volume -> !error(volume.path("ClusterVolume")).isEmpty());
    return new ListFormatter(failing ? TABLE + "\t{{.Error}}" : TABLE, HEADERS)
        .render(format, volumes.stream().map(ClusterVolumeFormatter::row).toList());
  }

  private static JsonNode row(JsonNode volume) {
    JsonNode cluster = volume.path("ClusterVolume");
    return ListFormatter.row(
        Map.of(
            "ID", cluster.path("ID").asText(),
            "Name", volume.path("Name").asText(),
            "Group", cluster.path("Spec").path("Group").asText(),
            "Driver", volume.path("Driver").asText(),
            "Availability", cluster.path("Spec").path("Availability").asText(),
            "Status", status(cluster),
            "Error", error(cluster)));
  }

  /** Describes a volume's field {@code ClusterVolume}. */
  static String status(JsonNode cluster) {
    if (cluster.path("PendingDelete").asBoolean()) {
      return "pending removal";
    }
    if (!cluster.hasNonNull("Info")) {
      return "pending creation";
    }
    int nodes = cluster.path("PublishStatus").size();
    return nodes == 0 ? "created" : "in use (" + nodes + (nodes == 1 ? " node)" : " nodes)");
  }

  /** Returns the error of the driver's last call, or an empty string. */
  static String error(JsonNode cluster) {
    return Stream.concat(
            Stream.of(cluster.path("Error")),
            cluster.path("PublishStatus").valueStream().map(status -> status.path("Message")))
        .map(JsonNode::asText)
        .filter(error -> !error.isEmpty())
        .findFirst()
        .orElse("");
  }
}
