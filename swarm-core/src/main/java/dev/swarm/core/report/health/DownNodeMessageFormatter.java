package dev.swarm.core.report.health;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.text.DurationAndSizeFormatter;
import dev.swarm.core.data.volume.DataWaits;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.data.volume.PathHomes;
import dev.swarm.core.data.volume.VolumeRemedy;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.operation.backup.NodeData;
import dev.swarm.core.orchestration.NodeWaits;
import dev.swarm.core.orchestration.NodeWaits.Wait;
import dev.swarm.core.store.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Formats the health message for tasks that are not rescheduled although their node is Down. */
final class DownNodeMessageFormatter {
  private static final String RECOVER = "recover its data with the steps for that Down node";

  private DownNodeMessageFormatter() {}

  /** Describes why tasks wait for a Down node. */
  static void describe(Wait wait, Snapshot state, Instant now, ProblemList problems) {
    NodeData data = NodeData.of(state, wait.node());
    boolean recoverable = !data.restores().isEmpty() || !data.otherCopies().isEmpty();
    Optional<String> path =
        state
            .serviceNamed(wait.serviceName())
            .flatMap(service -> new HostPathRule(state, service).limits().home())
            .filter(home -> home.allows(wait.node()))
            .map(home -> home.mount().path());
    if (path.isPresent()) {
      describeHostPath(
          wait,
          path.get(),
          recoverable && !data.unrestorable().contains(path.get()),
          state,
          problems);
      return;
    }
    String node = problems.nameOf(wait.node(), wait.nodeName());
    String nextStep =
        switch (wait.kind()) {
          case DELAY ->
              "for another " + DurationAndSizeFormatter.time(Duration.between(now, wait.until()));
          case NEVER -> "indefinitely";
          case NO_OTHER_NODE -> "because no other node is suitable";
        };
    problems.add(
        ProblemKind.TASKS_WAITING,
        wait.serviceName(),
        "service %s: %d %s for node %s %s"
            .formatted(
                wait.serviceName(),
                wait.tasks(),
                wait.tasks() == 1 ? "task waits" : "tasks wait",
                node,
                nextStep),
        remedy(wait, state, node, recoverable));
  }

  private static String remedy(Wait wait, Snapshot state, String node, boolean recoverable) {
    boolean stranded = wait.kind() == NodeWaits.Kind.NO_OTHER_NODE;
    if (recoverable) {
      return "bring the node back, or "
          + RECOVER
          + (stranded ? "; the service also needs a suitable node" : "");
    }
    if (stranded) {
      return "bring the node back, or add a suitable node";
    }
    return state.has(ClusterFeature.DATA_SAFETY)
        ? "bring the node back, or " + release(wait, state)
        : "bring the node back; to reschedule now, without the node's local volumes, run 'swarm node update --availability drain %s'"
            .formatted(node);
  }

  private static String release(Wait wait, Snapshot state) {
    Service service = state.services().get(wait.service());
    Node node = state.nodes().get(wait.node());
    Optional<Task> task =
        state
            .tasksOnInOrder(wait.node())
            .filter(one -> one.serviceId().equals(wait.service()) && one.occupiesNode())
            .findFirst();
    return service == null || node == null || task.isEmpty()
        ? VolumeRemedy.leaveData(state, wait.node())
        : DataWaits.release(state, service, task.get(), node);
  }

  /** Neither a drain nor a timeout releases tasks from a project's host path. */
  private static void describeHostPath(
      Wait wait, String path, boolean recoverable, Snapshot state, ProblemList problems) {
    boolean releasable =
        state
            .services()
            .find(wait.service())
            .filter(service -> PathHomes.appliesTo(state, service))
            .isPresent();
    problems.add(
        ProblemKind.TASKS_WAITING,
        wait.serviceName(),
        "service %s waits for Down node %s, which has host path %s"
            .formatted(wait.serviceName(), wait.nodeName(), path),
        recoverable
            ? "bring the node back, or " + RECOVER
            : "bring the node back, or restore the path on another node and give its services the"
                + " constraint node.hostname==NODE"
                + (releasable ? ", or " + release(wait, state) : ""));
  }
}
