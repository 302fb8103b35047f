package dev.swarm.core.progress;

import dev.swarm.v1.Progress;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RaftMemberStatus;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.util.List;
import java.util.Locale;

/** Decides whether a node is ready, and whether tasks have stopped on their nodes. */
public final class NodeProgress {
  private NodeProgress() {}

  /** Is done once the node is ready and has its desired role. */
  public static Progress ready(Node node) {
    NodeStatus status = node.getStatus();
    if (status.getState() != NodeStatus.State.READY) {
      return Progresses.waiting(
          "the node's state is "
              + lowerCase(status.getState())
              + (status.getMessage().isEmpty() ? "" : " (" + status.getMessage() + ")"));
    }
    if (node.getRole() != node.getSpec().getDesiredRole()) {
      return Progresses.waiting("the node is still a " + lowerCase(node.getRole()));
    }
    boolean reachable =
        node.getManagerStatus().getReachability() == RaftMemberStatus.Reachability.REACHABLE;
    return node.getRole() == NodeRole.MANAGER && !reachable
        ? Progresses.waiting("the node is not yet a reachable member of the managers' Raft group")
        : Progresses.done();
  }

  /**
   * Is done once the node's {@code tasks} have stopped, and fails if its drain is cancelled first.
   *
   * @param before the node when the wait started
   */
  public static Progress emptied(Node before, Node node, List<Task> tasks) {
    Progress stopped = stopped(tasks);
    if (stopped.getState() == Progress.State.DONE) {
      return stopped;
    }
    NodeSpec.Availability availability = node.getSpec().getAvailability();
    if (before.getSpec().getAvailability() == NodeSpec.Availability.DRAIN
        && availability != NodeSpec.Availability.DRAIN) {
      return DrainProgress.cancelled(node.getDescription().getHostname());
    }
    return Progresses.waiting(
        "the node's availability is %s, its state is %s, and %s"
            .formatted(
                lowerCase(availability),
                lowerCase(node.getStatus().getState()),
                stopped.getMessage()));
  }

  /** Is done once all {@code tasks} have stopped. */
  public static Progress stopped(List<Task> tasks) {
    List<String> left =
        tasks.stream()
            .filter(task -> task.getStatus().getStateValue() <= TaskState.RUNNING_VALUE)
            .map(NodeProgress::describe)
            .toList();
    return left.isEmpty() ? Progresses.done() : Progresses.waitingForAll(left);
  }

  private static String describe(Task task) {
    // The Engine API's tasks lack their service's name.
    String service = task.getServiceAnnotations().getName();
    return "task %s%s is still %s%s%s"
        .formatted(
            task.getId(),
            service.isEmpty() ? "" : " of " + service,
            lowerCase(task.getStatus().getState()),
            task.getNodeId().isEmpty() ? "" : " on node " + task.getNodeId(),
            task.getStatus().getErr().isEmpty() ? "" : ": " + task.getStatus().getErr());
  }

  private static String lowerCase(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
