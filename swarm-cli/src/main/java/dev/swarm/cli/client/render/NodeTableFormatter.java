package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the output of {@code swarm node ls}. */
public final class NodeTableFormatter {
  private static final String DEFAULT_FORMAT =
      "table {{.ID}} {{if .Self}}*{{else}} {{end}}\t{{.Hostname}}\t{{.Status}}\t{{.Availability}}"
          + "\t{{.ManagerStatus}}\t{{.EngineVersion}}";

  private NodeTableFormatter() {}

  /**
   * Formats one row per node.
   *
   * @param info the {@code Swarm} field of the daemon's {@code /info}
   * @param format the {@code --format} value; empty for the default table
   */
  public static String render(
      Iterable<JsonNode> nodes, JsonNode info, StateColumn states, String format) {
    Map<String, String> heads = new LinkedHashMap<>();
    heads.put("ID", "ID");
    heads.put("Self", "");
    heads.put("Hostname", "HOSTNAME");
    heads.put("Status", "STATUS");
    heads.put("Availability", "AVAILABILITY");
    heads.put("ManagerStatus", "MANAGER STATUS");
    heads.put("EngineVersion", "ENGINE VERSION");
    heads.put("TLSStatus", "TLS STATUS");
    List<JsonNode> sorted = new ArrayList<>();
    nodes.forEach(sorted::add);
    sorted.sort((a, b) -> NaturalOrderComparator.NATURAL.compare(hostname(a), hostname(b)));
    List<JsonNode> rows = new ArrayList<>(sorted.size());
    sorted.forEach(node -> rows.add(row(node, info, states)));
    return states.formatter(DEFAULT_FORMAT, heads).render(format, rows);
  }

  private static JsonNode row(JsonNode node, JsonNode info, StateColumn states) {
    String id = node.path("ID").asText();
    JsonNode description = node.path("Description");
    return states.row(
        id,
        Map.of(
            "ID", id,
            "Self", !id.isEmpty() && id.equals(info.path("NodeID").asText()),
            "Hostname", hostname(node),
            "Status", TableValueFormatter.capitalize(node.path("Status").path("State").asText()),
            "Availability",
                TableValueFormatter.capitalize(node.path("Spec").path("Availability").asText()),
            "ManagerStatus", managerStatus(node.path("ManagerStatus")),
            "EngineVersion", description.path("Engine").path("EngineVersion").asText(),
            "TLSStatus", tlsStatus(description.path("TLSInfo"), info)));
  }

  private static String hostname(JsonNode node) {
    return node.path("Description").path("Hostname").asText();
  }

  private static String managerStatus(JsonNode status) {
    return status.path("Leader").asBoolean()
        ? "Leader"
        : TableValueFormatter.capitalize(status.path("Reachability").asText());
  }

  private static String tlsStatus(JsonNode node, JsonNode info) {
    JsonNode cluster = info.path("Cluster").path("TLSInfo");
    if (cluster.isEmpty() || node.isEmpty()) {
      return "Unknown";
    }
    return node.equals(cluster) ? "Ready" : "Needs Rotation";
  }
}
