package dev.swarm.manager.rpc.edge;

import dev.swarm.core.model.Node;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the cluster's nodes by the {@link Source} from which each last registered. Thread-safe.
 */
public final class NodeAddresses implements CommitListener {
  private final Map<String, Integer> nodesBySource = new HashMap<>();
  private int nodes;

  synchronized int nodesAt(String source) {
    return nodesBySource.getOrDefault(source, 0);
  }

  /** Returns the number of nodes that have an address. */
  synchronized int nodes() {
    return nodes;
  }

  @Override
  public synchronized void committed(Snapshot snapshot, List<Delta> deltas) {
    for (Delta delta : deltas) {
      for (Delta.Changed<Node> changed : delta.nodes()) {
        changed.before().ifPresent(node -> count(node, -1));
        changed.after().ifPresent(node -> count(node, 1));
      }
    }
  }

  @Override
  public synchronized void restored(Snapshot snapshot) {
    nodesBySource.clear();
    nodes = 0;
    snapshot.nodes().values().forEach(node -> count(node, 1));
  }

  private void count(Node node, int change) {
    String address = node.status().addr();
    if (!address.isEmpty()) {
      nodes += change;
      nodesBySource.merge(Source.of(address), change, (a, b) -> a + b == 0 ? null : a + b);
    }
  }
}
