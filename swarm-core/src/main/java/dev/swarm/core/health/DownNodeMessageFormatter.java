package dev.swarm.core.health;

import dev.swarm.core.orchestrator.NodeWaits;
import dev.swarm.core.orchestrator.NodeWaits.Wait;
import dev.swarm.core.text.DurationAndSizeFormatter;
import java.time.Duration;
import java.time.Instant;

/** Formats the health message for tasks that are not rescheduled although their node is Down. */
final class DownNodeMessageFormatter {
  private static final String RECOVER = "recover its data with the steps for that Down node";

  private DownNodeMessageFormatter() {}

  /**
   * Describes why tasks wait for a Down node. {@code node} is its name or ID for suggested
   * commands.
   */
  static void describe(Wait wait, String node, String restore, Instant now, ProblemList problems) {
    String nextStep =
        switch (wait.kind()) {
          case DELAY ->
              "for another " + DurationAndSizeFormatter.time(Duration.between(now, wait.until()));
          case NEVER -> "indefinitely (--reschedule-after never)";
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
        remedy(wait, node, !restore.isEmpty()));
  }

  private static String remedy(Wait wait, String node, boolean recoverable) {
    boolean stranded = wait.kind() == NodeWaits.Kind.NO_OTHER_NODE;
    if (recoverable) {
      return "bring the node back, or "
          + RECOVER
          + (stranded ? "; the service also needs a suitable node" : "");
    }
    return stranded
        ? "bring the node back, or add a suitable node"
        : "bring the node back; to reschedule now, without the node's local volumes, run 'swarm node update --availability drain %s'"
            .formatted(node);
  }

  /** Neither a drain nor a timeout releases tasks from a project's host path. */
  static void describeHostPath(Wait wait, String path, String restore, ProblemList problems) {
    problems.add(
        ProblemKind.TASKS_WAITING,
        wait.serviceName(),
        "service %s waits for Down node %s, which has host path %s"
            .formatted(wait.serviceName(), wait.nodeName(), path),
        restore.isEmpty()
            ? "bring the node back, or restore the path on another node and give its services the"
                + " constraint node.hostname==NODE"
            : "bring the node back, or " + RECOVER);
  }
}
