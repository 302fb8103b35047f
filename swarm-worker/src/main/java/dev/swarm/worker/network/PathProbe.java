package dev.swarm.worker.network;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.UnreachableNodes.Target;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Tests whether other nodes are reachable through an overlay network, with probes that their
 * kernels answer.
 */
public interface PathProbe {
  /**
   * Probes all targets once, without blocking. The stage completes on any thread after about a
   * second, with the nodes that did not answer. A node that cannot be probed counts as answering.
   */
  CompletionStage<Set<NodeId>> unanswered(List<Target> targets);
}
