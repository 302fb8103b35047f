package dev.swarm.core.health;

import dev.swarm.core.orchestrator.NodeWaits.Wait;
import java.time.Duration;
import java.time.Instant;

/** Formats the health message for tasks that are not rescheduled although their node is Down. */
final class DownNodeMessageFormatter {
  private DownNodeMessageFormatter() {}

  /**
   * Describes why tasks wait for a Down node. {@code node} is its name or ID for suggested
   * commands.
   */
  static String describe(Wait wait, String node, Instant now) {
    String drain =
        "to reschedule now, without the node's local volumes, run 'swarm node update --availability drain %s'"
            .formatted(node);
    String outlook =
        switch (wait.kind()) {
          case DELAY ->
              "for another %s: bring the node back; %s"
                  .formatted(
                      DurationAndSizeFormatter.time(Duration.between(now, wait.until())), drain);
          case NEVER -> "indefinitely (--reschedule-after never): bring the node back; " + drain;
          case NO_OTHER_NODE ->
              "because no other node is suitable: bring the node back, or add a suitable node";
        };
    return "service %s: %d %s for node %s %s"
        .formatted(
            wait.serviceName(),
            wait.tasks(),
            wait.tasks() == 1 ? "task waits" : "tasks wait",
            wait.nodeName(),
            outlook);
  }
}
