package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.Interruption;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.SessionRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Corrects the reports of restarted Docker Engine nodes. An engine that shuts down gracefully
 * removes its tasks' containers, and later reports failures. After a crash, it stops the containers
 * when it starts again, and reports each exit code 0 as a completion. Thread-safe.
 */
final class DockerEngineRestarts {
  /** An agent can also restart alone, and its tasks then complete later by themselves. */
  private static final Duration REPORTED_WITHIN = Duration.ofMinutes(1);

  private final EventLoop events;
  private final Map<NodeId, Set<TaskId>> interrupted = new ConcurrentHashMap<>();

  DockerEngineRestarts(EventLoop events) {
    this.events = events;
  }

  /**
   * Remembers a node's running tasks if its agent has restarted, and so names no earlier session.
   */
  void registers(Snapshot snapshot, NodeId node, SessionRequest request) {
    if (!request.getSessionId().isEmpty()
        || !request.getDescription().getBootId().isEmpty()
        || snapshot.nodes().find(node).filter(Node::carriesOverlaysByGossip).isEmpty()) {
      return;
    }
    Set<TaskId> running =
        snapshot
            .tasksOnInOrder(node)
            .filter(task -> task.state() == TaskState.STARTING || task.state() == TaskState.RUNNING)
            .map(Task::id)
            .collect(Collectors.toSet());
    interrupted.put(node, running);
    var _ = events.schedule(REPORTED_WITHIN, () -> interrupted.remove(node, running));
  }

  TaskStatus corrected(Task task, TaskStatus status) {
    return status.state() == TaskState.COMPLETE
            && interrupted.getOrDefault(task.node(), Set.of()).contains(task.id())
        ? new TaskStatus(
            TaskState.FAILED,
            status.at(),
            status.message(),
            task.template().jobIteration().isPresent()
                ? TaskPhrase.JOB_EXITED_UNOBSERVED.text()
                : Interruption.ENGINE_SHUTDOWN.error(),
            status.run())
        : status;
  }
}
