package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.NodeCondition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Finds the services that have a paused container, other than those that a backup pauses. */
record PausedTasks(EngineApi api) {
  /** Leaves room for the node's other conditions. */
  private static final int REPORTED_MAX = 16;

  List<NodeCondition> conditions() {
    // A single list shows both a pause and the backup's watchdog, which runs for the whole pause.
    List<JsonNode> containers =
        api.find("/containers/json").stream().flatMap(JsonNode::valueStream).toList();
    Set<String> pausedByBackup = new HashSet<>();
    for (JsonNode container : containers) {
      String watched = container.path("Labels").path(DockerBackupTools.LABEL).asText();
      pausedByBackup.addAll(List.of(watched.split(" ", -1)));
    }

    Set<String> services = new TreeSet<>();
    for (JsonNode container : containers) {
      JsonNode labels = container.path("Labels");
      if (container.path("State").asText().equals("paused")
          && labels.has(DockerVolumeStore.TASK_LABEL)
          && !pausedByBackup.contains(container.path("Id").asText())) {
        services.add(labels.path(ContainerCreateRequest.LABEL + "service.name").asText());
      }
    }
    return services.stream()
        .limit(REPORTED_MAX)
        .map(service -> new NodeCondition(NodeCondition.Kind.TASK_PAUSED, service))
        .toList();
  }
}
