package dev.swarm.cli.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.control.node.ReadmissionGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The Engine API objects recorded from an earlier release, for comparison with those that the
 * current version reports from the same data directory.
 *
 * @param kinds the objects by route and ID
 * @param responses the responses of other routes, by route; releases before 9eaaee2e have none
 */
record ReleasedApiObjectsFixture(Map<String, Map<String, JsonNode>> kinds, JsonNode responses) {
  private static final List<String> ROUTES =
      List.of("swarm", "nodes", "services", "tasks", "networks", "secrets", "configs");

  /** A new leader marks all nodes Unknown, and raises the cluster's feature level. */
  private static final Pattern REWRITTEN =
      Pattern.compile(
          "(swarm|nodes)/\\w+/(Version|UpdatedAt|FeatureLevel|Status/State|Status/Message)");

  /**
   * These texts are rendered for each request. The grace period and the byte counts restart with
   * the manager.
   */
  private static final Pattern NOT_STORED =
      Pattern.compile(
          "swarm/adopt/(Advice|HoldEndsAt)|nodes/\\w+/drain/Tasks/\\d+/Message"
              + "|services/\\w+/moves/Active/\\d+/Status"
              + "|swarm/backups(\\?volume=\\w+)?/NotCovered"
              + "|stacks/\\w+/deploy/(Progress/Message|Services)"
              + "|swarm/volumes/\\w+/move/(Message|SentBytes|TotalBytes)");

  /** A task's reason is rendered from its stored cause. These are the causes' current texts. */
  private static final Map<String, String> REWORDED =
      Map.of("the service asks for it", "required by the service");

  static ReleasedApiObjectsFixture read(Path directory) throws IOException {
    Map<String, Map<String, JsonNode>> kinds = new TreeMap<>();
    for (String route : ROUTES) {
      kinds.put(
          route, byId(new ObjectMapper().readTree(directory.resolve(route + ".json").toFile())));
    }
    // The manager's agent describes the machine that it runs on now.
    kinds.get("nodes").values().stream()
        .filter(node -> node.has("ManagerStatus"))
        .forEach(node -> ((ObjectNode) node).remove("Description"));
    // Feature level 8 adds the rules of a schedule's time zone to its service.
    kinds.get("services").values().stream()
        .filter(service -> service.at("/Spec/Labels").has("dev.swarm.schedule.time-zone"))
        .forEach(service -> ((ObjectNode) service).remove(List.of("Version", "UpdatedAt")));
    for (JsonNode task : kinds.get("tasks").values()) {
      if (REWORDED.containsKey(task.path("Reason").asText())) {
        ((ObjectNode) task).put("Reason", REWORDED.get(task.path("Reason").asText()));
      }
      // The scheduler rewrites why a task is pending, because the nodes are Unknown after a start.
      if (task.at("/Status/State").asText().equals("pending")) {
        ((ObjectNode) task).remove(List.of("Version", "UpdatedAt"));
        ((ObjectNode) task.get("Status")).remove(List.of("Err", "Timestamp"));
      }
    }
    Path responses = directory.resolve("responses.json");
    ObjectMapper json = new ObjectMapper();
    return new ReleasedApiObjectsFixture(
        kinds,
        Files.exists(responses)
            ? json.readTree(withHiddenHeaders(withCurrentAdvice(Files.readString(responses))))
            : json.createObjectNode());
  }

  /** Up to 0.3.0, this advice omitted the pushed image's name, without which it has no effect. */
  private static String withCurrentAdvice(String responses) {
    return responses.replaceAll(
        "(image (\\S+), which may exist only on a node: if no registry has it,) use 'swarm image"
            + " push' and deploy again",
        "$1 run 'swarm image push $2', and deploy again with the image pushed.swarm/$2");
  }

  /** Up to 0.4.0, the proxy's status had a header's value. The service's label still has it. */
  private static String withHiddenHeaders(String responses) {
    return responses.replaceAll("(\"header\\.[\\w-]+=)[^\"]*", "$1(hidden)");
  }

  Collection<JsonNode> objects(String route) {
    return kinds.get(route).values();
  }

  /** Returns 0 for a release that did not report its feature level. */
  int featureLevel() {
    return objects("swarm").iterator().next().path("FeatureLevel").asInt();
  }

  /**
   * A restore replaces the old manager's node with a new one. It also marks a Down node Unknown, so
   * that node's tasks no longer show the text that is rendered for a Down node. It marks each
   * cluster volume as restored, which is a new version. It revokes all join tokens and credentials,
   * and records the runs of unfinished jobs.
   */
  ReleasedApiObjectsFixture afterRestore() {
    Map<String, JsonNode> workers = new TreeMap<>(kinds.get("nodes"));
    workers.values().removeIf(node -> node.has("ManagerStatus"));
    workers.replaceAll((_, node) -> node.deepCopy());
    workers
        .values()
        .forEach(node -> node.withObject("/Spec/Labels").put(ReadmissionGate.LABEL, "true"));
    Map<String, Map<String, JsonNode>> rest = new TreeMap<>(kinds);
    rest.put("nodes", workers);
    Map<String, JsonNode> tasks = new TreeMap<>(kinds.get("tasks"));
    tasks.replaceAll((_, task) -> task.deepCopy());
    tasks.values().stream()
        .filter(task -> task.at("/Status/Err").asText().startsWith("node down: waiting for "))
        .forEach(task -> ((ObjectNode) task.get("Status")).remove("Err"));
    rest.put("tasks", tasks);
    Map<String, JsonNode> clusters = new TreeMap<>(kinds.get("swarm"));
    clusters.replaceAll((_, cluster) -> cluster.<ObjectNode>deepCopy().without("JoinTokens"));
    rest.put("swarm", clusters);
    Map<String, JsonNode> services = new TreeMap<>(kinds.get("services"));
    services.replaceAll((_, service) ->
        service.has("JobStatus")
            ? service.<ObjectNode>deepCopy().remove(List.of("Version", "UpdatedAt"))
            : service);
    rest.put("services", services);
    JsonNode others = responses.deepCopy();
    for (JsonNode user : others.path("swarm/users")) {
      ((ObjectNode) user)
          .put("Expired", true)
          .put("ExpiresAt", Instant.EPOCH.toString())
          .remove("PreviousExpiresAt");
    }
    if (others.path("swarm/join-tokens") instanceof ArrayNode tokens) {
      tokens.removeAll();
    }
    others
        .findValues("ClusterVolume")
        .forEach(volume -> ((ObjectNode) volume).remove(List.of("Version", "UpdatedAt")));
    return new ReleasedApiObjectsFixture(rest, others);
  }

  /** The tasks on a manager's own node may change as soon as it has started, or been restored. */
  ReleasedApiObjectsFixture withoutAssignedTasks() {
    Map<String, JsonNode> tasks = new TreeMap<>(kinds.get("tasks"));
    tasks.values().removeIf(task -> !task.path("NodeID").asText().isEmpty());
    Map<String, Map<String, JsonNode>> rest = new TreeMap<>(kinds);
    rest.put("tasks", tasks);
    return new ReleasedApiObjectsFixture(rest, responses);
  }

  /** A new version writes Caddy's configuration anew, and chooses its command and default image. */
  ReleasedApiObjectsFixture withoutGeneratedProxyFields() {
    Map<String, Map<String, JsonNode>> rest = new TreeMap<>(kinds);
    Map<String, JsonNode> services = new TreeMap<>(kinds.get("services"));
    Map<String, JsonNode> configs = new TreeMap<>(kinds.get("configs"));
    for (Map.Entry<String, JsonNode> service : services.entrySet()) {
      if (service.getValue().at("/Spec/Name").asText().equals("swarm-proxy")) {
        ObjectNode proxy = service.getValue().deepCopy();
        ObjectNode container = proxy.withObject("/Spec/TaskTemplate/ContainerSpec");
        configs.remove(container.at("/Configs/0/ConfigID").asText());
        container.remove(List.of("Image", "Command", "Configs"));
        service.setValue(
            proxy.remove(List.of("Version", "UpdatedAt", "PreviousSpec", "UpdateStatus")));
      }
    }
    rest.putAll(Map.of("services", services, "configs", configs));
    JsonNode others = responses.deepCopy();
    if (others.path("swarm/proxy").path("Settings") instanceof ObjectNode settings) {
      settings.remove("Image");
    }
    return new ReleasedApiObjectsFixture(rest, others);
  }

  /** Returns what a manager reports once the certificates of all users and domains have expired. */
  ReleasedApiObjectsFixture afterExpiry() {
    JsonNode expired = responses.deepCopy();
    expired.path("swarm/users").forEach(user -> ((ObjectNode) user).put("Expired", true));
    for (JsonNode domain : expired.path("swarm/proxy").path("Domains")) {
      ((ObjectNode) domain)
          .put("State", "failed")
          .put("Error", "the certificate has expired")
          .remove("NextOrderAt");
    }
    return new ReleasedApiObjectsFixture(kinds, expired);
  }

  /**
   * Lists the recorded values that {@code manager} lacks or reports differently. It may add fields.
   */
  List<String> differences(ManagerApi manager) throws IOException {
    List<String> differences = new ArrayList<>();
    for (String route : ROUTES) {
      Map<String, JsonNode> actual = byId(manager.get(route));
      kinds
          .get(route)
          .forEach((id, object) -> {
            if (actual.containsKey(id)) {
              compare(route + "/" + id, object, actual.get(id), differences);
            } else {
              differences.add(route + "/" + id + " is missing");
            }
          });
    }
    for (Map.Entry<String, JsonNode> response : responses.properties()) {
      compare(response.getKey(), response.getValue(), manager.get(response.getKey()), differences);
    }
    return differences;
  }

  private static void compare(
      String path, JsonNode expected, JsonNode actual, List<String> differences) {
    if (REWRITTEN.matcher(path).matches() || NOT_STORED.matcher(path).matches()) {
      return;
    }
    if (expected.isObject() && actual.isObject()) {
      expected.forEachEntry(
          (key, value) -> compare(path + "/" + key, value, actual.path(key), differences));
    } else if (expected.isArray() && actual.isArray() && expected.size() == actual.size()) {
      for (int i = 0; i < expected.size(); i++) {
        compare(path + "/" + i, expected.get(i), actual.get(i), differences);
      }
    } else if (!withoutWaitAdvice(expected).equals(withoutWaitAdvice(actual))) {
      differences.add(path + " was " + expected + " and is " + actual);
    }
  }

  /** A task on a Down node names that node. The rest of its error depends on the feature level. */
  private static String withoutWaitAdvice(JsonNode value) {
    return value.toString().replaceFirst("^(\"node down: waiting for [\\w-]+).*", "$1");
  }

  private static Map<String, JsonNode> byId(JsonNode reply) {
    Map<String, JsonNode> objects = new TreeMap<>();
    for (JsonNode object : reply.isArray() ? reply : List.of(reply)) {
      objects.put(object.path(object.has("ID") ? "ID" : "Id").asText(), object);
    }
    return objects;
  }
}
