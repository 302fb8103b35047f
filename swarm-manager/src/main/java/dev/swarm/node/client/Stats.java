package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.v1.GetStatsRequest;
import dev.swarm.v1.StatsGrpc;
import dev.swarm.v1.StatsReport;

/**
 * Measures the CPU and memory usage of running tasks, like {@code swarm stats}. A call takes about
 * 1 s, and at most 10 s. A node that gives no data, such as a Docker Engine node, does not fail the
 * call: its entry in the report gives the reason. A node's entry also has its host's memory.
 */
@PublicApi
public final class Stats {
  private final RetryingManagerConnection connection;

  Stats(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  /** Returns the usage of all services and nodes, without listing each task. */
  public StatsReport all() {
    return get(GetStatsRequest.newBuilder());
  }

  /**
   * Returns the usage of one service and of each of its tasks.
   *
   * @throws NotFoundException if the service does not exist
   */
  public StatsReport ofService(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    String id = new Services(connection).get(nameOrId).getId();
    return get(GetStatsRequest.newBuilder().addServiceIds(id).setTasks(true));
  }

  /**
   * Returns the usage of one node and of each of its tasks.
   *
   * @throws NotFoundException if the node does not exist
   */
  public StatsReport ofNode(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    String id = new Nodes(connection).get(nameOrId).getId();
    return get(GetStatsRequest.newBuilder().addNodeIds(id).setTasks(true));
  }

  private StatsReport get(GetStatsRequest.Builder request) {
    return connection.callService(
        StatsGrpc::newBlockingStub, stub -> stub.getStats(request.build()));
  }
}
