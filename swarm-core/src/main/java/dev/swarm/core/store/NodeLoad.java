package dev.swarm.core.store;

import dev.swarm.core.model.Claim;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.NodePort;

/**
 * The resources that tasks use on one node.
 *
 * @param nanoCpus reserved by tasks that may be running, in billionths of a processor
 * @param memoryBytes likewise
 * @param active the number of runnable tasks
 * @param perService the number of runnable tasks per service
 * @param ports how many tasks that may be running hold each port
 * @param generic the amount held of each generic resource; each key has a count of 1
 */
public record NodeLoad(
    long nanoCpus,
    long memoryBytes,
    int active,
    Table<ServiceId, Integer> perService,
    Table<NodePort, Integer> ports,
    Table<Claim, Integer> generic) {
  public static final NodeLoad NONE =
      new NodeLoad(0, 0, 0, Table.empty(), Table.empty(), Table.empty());

  public int activeOf(ServiceId service) {
    Integer count = perService.get(service);
    return count == null ? 0 : count;
  }
}
