package dev.swarm.core.report.stats;

import dev.swarm.v1.NodeStats;
import dev.swarm.v1.ResourceAmount;
import dev.swarm.v1.SampleUsageResponse;
import java.util.Map;

/**
 * The result of asking one node for the usage of its tasks.
 *
 * @param message why the node gave no data; empty if it answered
 * @param usage by task ID, as the node sent it
 * @param health by task ID, as the node sent it
 */
public record NodeSample(
    NodeStats.Status status,
    String message,
    Map<String, ResourceAmount> usage,
    Map<String, String> health) {
  public static NodeSample of(SampleUsageResponse answer) {
    return new NodeSample(NodeStats.Status.OK, "", answer.getUsageMap(), answer.getHealthMap());
  }

  public static NodeSample of(Map<String, ResourceAmount> usage) {
    return new NodeSample(NodeStats.Status.OK, "", usage, Map.of());
  }

  public static NodeSample missing(NodeStats.Status status, String message) {
    return new NodeSample(status, message, Map.of(), Map.of());
  }
}
