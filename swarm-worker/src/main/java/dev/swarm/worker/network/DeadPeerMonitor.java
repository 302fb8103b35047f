package dev.swarm.worker.network;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.Tombstones;
import dev.swarm.core.network.view.UnreachableNodes;
import dev.swarm.core.network.view.UnreachableNodes.Target;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps containers from hanging on dead peers. It has the kernel reset connections to ended tasks.
 * While no manager is reachable, it also probes other nodes, to exclude the tasks of unreachable
 * nodes from DNS and load balancing. Used only from the worker's event loop.
 */
final class DeadPeerMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(DeadPeerMonitor.class);

  /**
   * A task that disappears from the managers' updates without a replacement counts as ended after
   * one to two of these periods.
   */
  static final Duration MISSING_PERIOD = Duration.ofMinutes(2);

  static final Duration PAUSE = Duration.ofMillis(100);

  private final PathProbe probe;
  private final EventLoop loop;
  private final Supplier<String> nodeId;
  private final Runnable changed;
  private final Tombstones tombstones;
  private final UnreachableNodes unreachable = new UnreachableNodes();
  private NetworkView view = NetworkView.EMPTY;
  private Cancellable ageing;
  private boolean connected;
  private boolean probing;
  private boolean closed;

  /**
   * Creates a monitor that assumes no manager is reachable yet.
   *
   * @param saved the last result of {@link #adjust} before a restart, possibly empty
   * @param changed called when {@link #adjust} must be called again
   */
  DeadPeerMonitor(
      PathProbe probe,
      EventLoop loop,
      Supplier<String> nodeId,
      NetworkView saved,
      Runnable changed) {
    this.probe = probe;
    this.loop = loop;
    this.nodeId = nodeId;
    this.changed = changed;
    tombstones = new Tombstones(saved);
    ageing = loop.schedule(MISSING_PERIOD, this::age);
  }

  /**
   * Returns the network state with a placeholder endpoint for each ended task, and without
   * unreachable backends.
   */
  NetworkView adjust(NetworkView latest) {
    view = latest;
    NetworkView adjusted = unreachable.exclude(tombstones.addTo(latest));
    startProbing();
    return adjusted;
  }

  void connected() {
    connected = true;
  }

  void disconnected() {
    connected = false;
    startProbing();
  }

  void close() {
    closed = true;
    ageing.cancel();
  }

  private void age() {
    ageing = loop.schedule(MISSING_PERIOD, this::age);
    if (tombstones.age()) {
      changed.run();
    }
  }

  private void startProbing() {
    if (!probing && !connected && !view.networks().isEmpty()) {
      probing = true;
      loop.schedule(PAUSE, this::probe);
    }
  }

  private void probe() {
    if (closed) {
      return;
    }
    // A new leader takes seconds to mark a node Down, so unreachable nodes stay excluded meanwhile.
    Set<NodeId> excluded = unreachable.nodes();
    List<Target> targets =
        UnreachableNodes.targets(view, new NodeId(nodeId.get())).stream()
            .filter(target -> !connected || excluded.contains(target.node()))
            .toList();
    if (targets.isEmpty()) {
      record(Set.of());
      probing = false;
      return;
    }
    var _ =
        probe
            .unanswered(targets)
            .thenAccept(unanswered ->
                loop.execute(() -> {
                  record(unanswered);
                  loop.schedule(PAUSE, this::probe);
                }));
  }

  private void record(Set<NodeId> unanswered) {
    if (closed || !unreachable.record(unanswered)) {
      return;
    }
    Set<NodeId> nodes = new TreeSet<>(unreachable.nodes());
    if (nodes.isEmpty()) {
      LOG.info(
          "no node is excluded from DNS and load balancing any more for failing to answer"
              + " on the overlay network");
    } else {
      LOG.info(
          "nodes {} do not answer on the overlay network: their tasks are left out of DNS and load"
              + " balancing, unless a service has no other task",
          nodes);
    }
    changed.run();
  }
}
