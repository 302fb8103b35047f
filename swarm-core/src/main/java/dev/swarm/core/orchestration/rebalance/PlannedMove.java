package dev.swarm.core.orchestration.rebalance;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;

/** A task to replace, and the node for its replacement. */
record PlannedMove(Task task, NodeId target) {}
