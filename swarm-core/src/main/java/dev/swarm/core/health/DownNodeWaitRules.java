package dev.swarm.core.health;

import dev.swarm.core.orchestrator.NodeWaits.Wait;
import java.time.Duration;
import java.time.Instant;

/** Describes tasks that wait for their Down node instead of being replaced. */
final class DownNodeWaitRules {
  private DownNodeWaitRules() {}

  /**
   * @param node the name or id that identifies the node uniquely in commands
   */
  static String describe(Wait wait, String node, Instant now) {
    String drain =
        "to reschedule now, without the node's local volumes, run 'swarm node update --availability drain %s'"
            .formatted(node);
    String outlook =
        switch (wait.kind()) {
          case DELAY ->
              "for another %s: bring the node back; %s"
                  .formatted(HumanUnits.time(Duration.between(now, wait.until())), drain);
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
