package dev.swarm.cli.e2e.differential.api;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Describes what a client sees of one seed's objects after a step, as values by path, such as
 * {@code services/s1_web/Spec/Name}. IDs, times and addresses differ by nature, and are left out.
 */
final class Observer {
  private static final Pattern ID = Pattern.compile("\\b[0-9a-z]{25}\\b");
  private static final Pattern OMITTED =
      Pattern.compile(
          ".*/(ID|Id|Version|Created|CreatedAt|UpdatedAt|StartedAt|CompletedAt|LastExecution|Addr"
              + "|Containers|Peers|IPAM/Config|Description|[^/]*vxlanid_list)");

  private final ApiSide side;
  private final String prefix;
  private final boolean withNode;
  private final int eventsBefore;
  private final Map<String, Long> versionsBefore = new HashMap<>();
  private final Map<String, Set<String>> tasksBefore = new HashMap<>();
  private final Map<String, String> namesById = new HashMap<>();

  /** Call this before the step. */
  Observer(ApiSide side, String prefix, boolean withNode) {
    this.side = side;
    this.prefix = prefix;
    this.withNode = withNode;
    eventsBefore = side.events().size();
    objects()
        .forEach((path, object) -> {
          versionsBefore.put(path, object.at("/Version/Index").asLong());
          if (path.startsWith("services/")) {
            tasksBefore.put(path, ids(tasks(object), "running"));
          }
        });
  }

  Map<String, String> observe() {
    Map<String, String> facts = new TreeMap<>();
    objects()
        .forEach((path, object) -> {
          flatten(path, object, facts);
          long version = object.at("/Version/Index").asLong();
          facts.put(path + "/fits 32 bits", String.valueOf(version <= Integer.MAX_VALUE));
          facts.put(
              path + "/raised", String.valueOf(version > versionsBefore.getOrDefault(path, 0L)));
          if (path.startsWith("services/")) {
            describeTasks(path, object, facts);
          }
        });
    List<JsonNode> events = side.events();
    events.subList(eventsBefore, events.size()).forEach(event -> describeEvent(event, facts));
    return facts;
  }

  private Map<String, JsonNode> objects() {
    Map<String, JsonNode> objects = new TreeMap<>();
    for (String kind : List.of("secrets", "configs", "services")) {
      for (JsonNode object : side.list(kind, "name", prefix)) {
        objects.put(kind + "/" + object.at("/Spec/Name").asText(), object);
        namesById.put(object.path("ID").asText(), object.at("/Spec/Name").asText());
      }
    }
    // Before Engine 29, a part of its name finds an overlay network only while a local task uses
    // it.
    for (JsonNode network : side.list("networks", "name", prefix + "network")) {
      objects.put("networks/" + network.path("Name").asText(), network);
      namesById.put(network.path("Id").asText(), network.path("Name").asText());
    }
    if (withNode) {
      objects.put("nodes/worker", side.get("/nodes/" + side.workerId()));
    }
    return objects;
  }

  private void flatten(String path, JsonNode value, Map<String, String> facts) {
    if (OMITTED.matcher(path).matches()) {
      return;
    }
    if (value.isObject() && !value.isEmpty()) {
      value
          .properties()
          .forEach(field -> flatten(path + "/" + field.getKey(), field.getValue(), facts));
    } else if (value.isArray() && !value.isEmpty()) {
      for (int i = 0; i < value.size(); i++) {
        // Docker lists the virtual IPs in the order of their allocation.
        String key =
            path.endsWith("/VirtualIPs") ? named(value.get(i).path("NetworkID").asText()) : "" + i;
        flatten(path + "/" + key, value.get(i), facts);
      }
    } else {
      facts.put(path, named(value.isTextual() ? value.asText() : value.toString()));
    }
  }

  private String named(String text) {
    return ID.matcher(text).replaceAll(id -> namesById.getOrDefault(id.group(), "ID"));
  }

  private void describeTasks(String path, JsonNode service, Map<String, String> facts) {
    List<JsonNode> tasks = tasks(service);
    if (tasks.stream().anyMatch(Observer::isAboutToCrash)) {
      facts.put(path + Comparison.CRASH_PENDING, "true");
    }
    if (ServiceSpecs.crashes(service.path("Spec"))) {
      return;
    }
    if (service.has("JobStatus")) {
      JsonNode run = service.at("/JobStatus/JobIteration");
      List<JsonNode> current =
          tasks.stream().filter(task -> task.path("JobIteration").equals(run)).toList();
      facts.put(path + "/completed tasks", String.valueOf(ids(current, "complete").size()));
      return;
    }
    Set<String> running = ids(tasks, "running");
    facts.put(path + "/running tasks", String.valueOf(running.size()));
    running.retainAll(tasksBefore.getOrDefault(path, Set.of()));
    facts.put(path + "/kept tasks", String.valueOf(running.size()));
  }

  private static boolean isAboutToCrash(JsonNode task) {
    return ServiceSpecs.crashesIn(task.path("Spec"))
        && task.path("DesiredState").asText().equals("running")
        && !task.at("/Status/State").asText().equals("failed");
  }

  private List<JsonNode> tasks(JsonNode service) {
    return side.list("tasks", "service", service.path("ID").asText()).valueStream().toList();
  }

  private static Set<String> ids(List<JsonNode> tasks, String state) {
    return tasks.stream()
        .filter(task -> task.at("/Status/State").asText().equals(state))
        .filter(task -> !ServiceSpecs.crashesIn(task.path("Spec")))
        .map(task -> task.path("ID").asText())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** How often an event occurs depends on how the managers batch their writes. */
  private void describeEvent(JsonNode event, Map<String, String> facts) {
    String name = event.at("/Actor/Attributes/name").asText();
    boolean ofNode = withNode && event.at("/Actor/ID").asText().equals(side.workerId());
    // Only Swarm has events for tasks.
    if (event.path("Type").asText().equals("task") || (!ofNode && !name.startsWith(prefix))) {
      return;
    }
    String path =
        "events/%s/%s/%s"
            .formatted(
                event.path("Type").asText(),
                ofNode ? "worker" : name,
                event.path("Action").asText());
    facts.put(path, "sent");
    for (var attribute : event.at("/Actor/Attributes").properties()) {
      if (!attribute.getKey().equals("name")) {
        facts.put(path + "/" + attribute.getKey() + "=" + attribute.getValue().asText(), "sent");
      }
    }
  }
}
