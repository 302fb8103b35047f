package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The STATE column of a list of services, stacks or nodes. It follows Docker's columns, and a
 * default table lacks it if the leader reports no states.
 */
public final class StateColumn {
  public static final StateColumn NONE = new StateColumn(List.of());

  private final Map<String, String> byId = new HashMap<>();

  /** Takes one of the lists in the response of {@code GET /swarm/states}. */
  public StateColumn(Iterable<JsonNode> states) {
    states.forEach(object -> byId.put(object.path("ID").asText(), text(object)));
  }

  private static String text(JsonNode object) {
    String state = object.path("State").asText("unknown").replace('-', ' ');
    List<String> images = new ArrayList<>();
    object.path("RunningImages").forEach(image -> images.add(image.asText()));
    return images.isEmpty() ? state : state + " (runs " + String.join(", ", images) + ")";
  }

  ListFormatter formatter(String defaultFormat, Map<String, String> headers) {
    Map<String, String> all = new LinkedHashMap<>(headers);
    all.put("State", "STATE");
    return new ListFormatter(byId.isEmpty() ? defaultFormat : defaultFormat + "\t{{.State}}", all);
  }

  ObjectNode row(String id, Map<String, ?> fields) {
    Map<String, Object> all = new HashMap<>(fields);
    all.put("State", byId.getOrDefault(id, "unknown"));
    return ListFormatter.row(all);
  }
}
