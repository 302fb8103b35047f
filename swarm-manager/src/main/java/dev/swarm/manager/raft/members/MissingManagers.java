package dev.swarm.manager.raft.members;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.health.LogPosition;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import java.util.List;

/**
 * Finds the managers that are down while no manager leads. Each running manager then keeps asking
 * for votes, so no probe is needed.
 */
public final class MissingManagers {
  private MissingManagers() {}

  /**
   * Returns the names of the voters whose log is unknown.
   *
   * @param known the logs of this manager and of the recent candidates
   */
  public static List<String> among(List<Peer> voters, List<LogPosition> known, Snapshot state) {
    List<String> running = known.stream().map(LogPosition::managerId).toList();
    return voters.stream()
        .map(Peer::id)
        .filter(id -> !running.contains(id))
        .map(id -> NodeNames.distinct(state, new NodeId(id)))
        .sorted()
        .toList();
  }
}
