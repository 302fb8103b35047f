package dev.swarm.core.control.node;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import java.util.Set;

/** Queries the Raft group's voting members, to validate role changes. Must not block. */
public interface Voters {
  /** For a standalone manager without a Raft group: every query returns false. */
  Voters ALONE =
      new Voters() {
        @Override
        public boolean couldVote(Node node) {
          return false;
        }

        @Override
        public boolean votes(NodeId node) {
          return false;
        }

        @Override
        public boolean canDoWithout(NodeId node) {
          return false;
        }
      };

  /** Whether the software on {@code node} can join the Raft group. */
  boolean couldVote(Node node);

  boolean votes(NodeId node);

  /** Whether {@code node} votes, and responds to the leader. */
  default boolean isReachable(NodeId node) {
    return votes(node);
  }

  /** Whether the remaining reachable managers would have a quorum without {@code node}. */
  boolean canDoWithout(NodeId node);

  /**
   * Whether the remaining reachable managers would have a quorum without all of the {@code nodes}.
   */
  default boolean canDoWithoutAll(Set<NodeId> nodes) {
    return nodes.stream().allMatch(this::canDoWithout);
  }
}
