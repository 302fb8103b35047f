package dev.swarm.cli.client.model;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.json.VolumeJsonMappings;
import dev.swarm.v1.VolumeMove;
import java.util.List;
import java.util.Optional;

/**
 * A named volume on one node.
 *
 * @param state such as {@code current} or {@code left-behind}
 * @param dataLeftOn the node that had the data, if tasks started on this copy without it
 * @param move the running or last move of this copy
 * @param json the daemon's whole description, for {@code inspect}
 */
public record VolumeCopy(
    String name,
    String nodeId,
    String node,
    String state,
    String driver,
    List<String> services,
    boolean inUse,
    Optional<Long> sizeBytes,
    Optional<String> dataLeftOn,
    Optional<VolumeMove> move,
    JsonNode json) {

  /** Parses the response of {@code GET /swarm/volumes}. */
  public static List<VolumeCopy> parseList(JsonNode response) {
    return response.path("Volumes").valueStream().map(VolumeCopy::parse).toList();
  }

  private static VolumeCopy parse(JsonNode json) {
    return new VolumeCopy(
        json.path("Name").asText(),
        json.path("NodeID").asText(),
        json.path("NodeName").asText(),
        json.path("State").asText(),
        json.path("Driver").asText(),
        json.path("Services").valueStream().map(JsonNode::asText).toList(),
        json.path("InUse").asBoolean(),
        json.optional("SizeBytes").map(JsonNode::asLong),
        json.optional("DataLeftOn").map(JsonNode::asText),
        json.optional("Move")
            .map(move -> VolumeJsonMappings.MOVE.readResponse(VolumeMove.class, move)),
        json);
  }
}
