package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the running containers that are no tasks, but can write the data that a task writes. */
record OtherWriters(EngineApi api) {
  /** Leaves room for the node's other conditions. */
  private static final int REPORTED_MAX = 8;

  /** A late description would make the engine count as down. */
  private static final Duration PATHS_LIMIT = Duration.ofSeconds(2);

  /** A task that the other writer makes crash waits for its restart in the state "created". */
  private static final String LIVE_TASKS =
      "{\"label\":[\"%s\"],\"status\":[\"created\",\"running\",\"paused\"]}"
          .formatted(DockerVolumeStore.TASK_LABEL);

  List<NodeCondition> conditions() {
    List<JsonNode> others =
        list("/containers/json")
            .filter(container -> !isTask(container) && !isExpected(container.path("Labels")))
            .filter(container -> written(container).findAny().isPresent())
            .toList();
    if (others.isEmpty()) {
      return List.of();
    }
    ContainerData data = new ContainerData(api, PATHS_LIMIT);
    Set<String> found = new TreeSet<>();
    for (JsonNode task :
        list("/containers/json?all=1&filters=" + EngineApi.escape(LIVE_TASKS)).toList()) {
      for (String name : written(task).flatMap(mount -> dataName(mount).stream()).toList()) {
        others.stream()
            .filter(other -> written(other).anyMatch(mount -> data.uses(mount, name)))
            .forEach(other -> found.add(describe(other, name, task)));
      }
    }
    return found.stream()
        .limit(REPORTED_MAX)
        .map(detail -> new NodeCondition(NodeCondition.Kind.OTHER_WRITER, detail))
        .toList();
  }

  private Stream<JsonNode> list(String path) {
    return api.find(path).stream().flatMap(JsonNode::valueStream);
  }

  private static boolean isTask(JsonNode container) {
    return container.path("Labels").has(DockerVolumeStore.TASK_LABEL);
  }

  private static boolean isExpected(JsonNode labels) {
    return labels.has(DockerBackupTools.LABEL)
        || labels.path(HostData.SHARED_WRITER_LABEL).asBoolean();
  }

  private static Stream<JsonNode> written(JsonNode container) {
    return container.path("Mounts").valueStream().filter(mount -> mount.path("RW").asBoolean());
  }

  private static Optional<String> dataName(JsonNode mount) {
    return switch (mount.path("Type").asText()) {
      case "volume" -> Optional.of(mount.path("Name").asText());
      case "bind" ->
          Optional.of(mount.path("Source").asText())
              .filter(path -> HostData.isData(new HostPathMount(path, true, false)));
      default -> Optional.empty();
    };
  }

  /**
   * Names the service, because a task's name changes, and each change renews the node's session.
   */
  private static String describe(JsonNode other, String data, JsonNode task) {
    return "container %s can write %s of service %s"
        .formatted(
            other.at("/Names/0").asText().replaceFirst("^/", ""),
            HostData.describe(data),
            task.path("Labels").path(ContainerCreateRequest.LABEL + "service.name").asText());
  }
}
