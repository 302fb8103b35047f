package dev.swarm.core.report.maintenance;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.health.HealthFacts;
import java.time.Duration;
import java.util.Optional;

/**
 * The inputs of maintenance decisions besides the cluster state. Some are expensive, so a decision
 * asks only for those that it needs.
 */
public interface MaintenanceFacts {
  NodeId leader();

  HealthFacts health();

  /** Returns the time since the leader received the node's last heartbeat, if it received one. */
  Optional<Duration> heartbeatAge(NodeId node);

  /** Returns the last Raft entry that a manager has applied; 0 if the manager does not answer. */
  long appliedIndex(NodeId manager);
}
