package dev.swarm.core.network.view;

import dev.swarm.core.base.template.TaskContext;
import dev.swarm.core.base.template.TemplateError;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskId;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Computes a container's DNS names on its networks, as Docker Engine does. */
final class TaskDnsNames {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,254}");
  private static final Pattern CONTAINER_ID = Pattern.compile("[0-9a-f]{64}");
  private static final int SHORT_ID = 12;

  private TaskDnsNames() {}

  /**
   * Returns the task's name, the short container ID (the default hostname), and any configured
   * hostname. Clustered applications address their peers by hostname.
   *
   * @param node the node on which the task runs
   */
  static List<String> of(Task task, NodeDescription node) {
    List<String> names = new ArrayList<>(List.of(TaskContext.nameOf(task)));
    String container = task.getStatus().getContainer().getContainerId();
    if (CONTAINER_ID.matcher(container).matches()) {
      names.add(container.substring(0, SHORT_ID));
    }
    String host = hostname(task, node);
    if (NAME.matcher(host).matches() && !names.contains(host)) {
      names.add(host);
    }
    return names;
  }

  /** Returns the usual name of a service's task. A global service's task has slot 0. */
  static String taskName(NetworkService service, int slot, NodeId node, TaskId task) {
    return TaskContext.nameOf(
        service.name(), slot == 0 ? node.value() : Integer.toString(slot), task.value());
  }

  private static String hostname(Task task, NodeDescription node) {
    String given = task.getSpec().getContainer().getHostname();
    try {
      return given.isEmpty()
          ? ""
          : TaskContext.of(task, node.getHostname(), node.getPlatform()).hostname(given);
    } catch (TemplateError e) {
      return ""; // the node gets the same error and rejects the task
    }
  }

  /** Returns a standalone container's name, or no name if only its ID is known. */
  static List<String> ofAttached(String container) {
    return NAME.matcher(container).matches() && !CONTAINER_ID.matcher(container).matches()
        ? List.of(container)
        : List.of();
  }
}
