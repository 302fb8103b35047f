package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.worker.engine.support.LogCondition;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.File;
import java.util.Optional;
import java.util.Set;

/** Finds out how much of a task's log the engine has. */
final class ContainerLogInspector {
  /** The drivers that store the log with the container. {@code k8s-file} is Podman's. */
  private static final Set<String> LOCAL_DRIVERS = Set.of("", "json-file", "local", "k8s-file");

  private ContainerLogInspector() {}

  static LogCondition condition(Task task, Optional<InspectedContainer> container) {
    if (container.isEmpty()) {
      return withoutContainer(task);
    }
    JsonNode config = container.get().inspected().at("/HostConfig/LogConfig");
    if (!LOCAL_DRIVERS.contains(config.path("Type").asText())) {
      return LogCondition.EXTERNAL;
    }
    String path = container.get().inspected().path("LogPath").asText();
    return hasAllFiles(path, config.at("/Config/max-file").asInt(1))
        ? LogCondition.ROTATED
        : LogCondition.COMPLETE;
  }

  private static LogCondition withoutContainer(Task task) {
    if (!LOCAL_DRIVERS.contains(task.getLogDriver().getName())) {
      return LogCondition.EXTERNAL;
    }
    boolean hadContainer =
        task.getStatus().getStateValue() > TaskState.RUNNING_VALUE
            && !task.getStatus().getContainer().getContainerId().isEmpty();
    return hadContainer ? LogCondition.REMOVED : LogCondition.COMPLETE;
  }

  /** The API does not tell whether a log was rotated, and names only json-file's file. */
  private static boolean hasAllFiles(String path, int filesMax) {
    String oldest = path + "." + (filesMax - 1);
    return !path.isEmpty() && (new File(oldest).exists() || new File(oldest + ".gz").exists());
  }
}
