package dev.swarm.core.placement.scheduler;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.network.allocator.NetworkReach;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.Needs;
import dev.swarm.core.store.NodeTasks;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects the candidate nodes for one scheduling pass, visiting as few nodes as possible. */
final class CandidateFinder {
  /** A scan of all nodes is faster than the load index below this many nodes. */
  static final int INDEXED_FROM_NODES = 32;

  /** Visiting one of the service's slots costs about as much as scanning this many nodes. */
  private static final int NODES_PER_SLOT = 4;

  private final Snapshot snapshot;
  private final Service service;
  private final ServiceTasks own;
  private final Instant now;
  private final Set<NodeId> failingCopies;

  CandidateFinder(Snapshot snapshot, Service service, Collection<Task> waiting, Instant now) {
    this.snapshot = snapshot;
    this.service = service;
    this.now = now;
    own = snapshot.tasksOf(service.id());
    failingCopies = EmbeddedService.isEmbedded(service.spec()) ? lastFailedOn(waiting) : Set.of();
  }

  /**
   * An embedded task runs its node's code and configuration, so another node may do better. A
   * single failure says nothing, because a node that restarts reports its tasks as failed.
   */
  private Set<NodeId> lastFailedOn(Collection<Task> waiting) {
    return waiting.stream()
        .filter(task -> task.attempt().failures() > 1)
        .flatMap(task ->
            snapshot.tasksIn(service.id(), task.slot()).reversed().stream()
                .map(Task::node)
                .filter(node -> !node.isNone())
                .limit(1))
        .collect(Collectors.toSet());
  }

  /** Returns candidate nodes. The caller must check that the task fits on the node it chooses. */
  SpreadTree find(Needs needs, Filters filters) {
    List<String> labels = needs.policy().spreadLabels();
    boolean mayExcludeDocker = needs.networks().isOpen() && !snapshot.withoutGossip().isEmpty();
    if (mayExcludeDocker || !labels.isEmpty() || needs.neighbors().hasFollowers()) {
      // Each of these cases needs the complete set of nodes that fit.
      List<CandidateNode> all = all();
      List<CandidateNode> fit = all.stream().filter(node -> node.fits(filters)).toList();
      if (needs.neighbors().hasFollowers()) {
        // If a restart or an update chose another node, the followers would have to move too.
        fit.stream()
            .filter(node -> !needs.neighbors().hasFollowersOn(node.node().id()))
            .filter(node -> !needs.neighbors().hasFollowerDataOn(node.node().id()))
            .forEach(CandidateNode::loseTies);
      }
      // Tasks on a drained or Down node are about to be replaced.
      List<CandidateNode> counted =
          all.stream().filter(one -> !one.node().isDrained() && !one.node().isDown()).toList();
      return SpreadTree.of(mayExcludeDocker ? mutuallyReachable(fit) : fit, counted, labels);
    }
    long scanUpTo = INDEXED_FROM_NODES + (long) NODES_PER_SLOT * own.runnable().size();
    return snapshot.nodes().size() < scanUpTo
        ? SpreadTree.flat(all(), Collections.emptyIterator())
        : byLoad();
  }

  private List<CandidateNode> all() {
    List<CandidateNode> all = new ArrayList<>(snapshot.tasksOn().size());
    for (NodeTasks tasks : snapshot.tasksOn().values()) {
      if (tasks.node() != null) {
        all.add(candidate(tasks));
      }
    }
    return all;
  }

  /**
   * Keeps only nodes that run the Swarm daemon if one of the candidates has gossip disabled,
   * because Docker Engine cannot share an overlay network with that node.
   */
  private static List<CandidateNode> mutuallyReachable(List<CandidateNode> fit) {
    return fit.stream().anyMatch(one -> NetworkReach.isAlone(one.node()))
        ? fit.stream().filter(one -> one.node().carriesOverlaysAsTold()).toList()
        : fit;
  }

  /**
   * Ranks only the few nodes that run the service. Other nodes rank by load alone, so they are read
   * on demand from an index sorted by load.
   */
  private SpreadTree byLoad() {
    Set<NodeId> used = new HashSet<>();
    List<CandidateNode> ranked = new ArrayList<>();
    for (Slot slot : own.runnable().keys()) {
      for (Task task : snapshot.tasksIn(service.id(), slot)) {
        if (task.isRunnable() && task.occupiesNode() && used.add(task.node())) {
          NodeTasks tasks = snapshot.tasksOn(task.node());
          if (tasks.node() != null) {
            ranked.add(candidate(tasks));
          }
        }
      }
    }
    return SpreadTree.flat(ranked, new LeastLoadedFirst(used));
  }

  private CandidateNode candidate(NodeTasks tasks) {
    Node node = Objects.requireNonNull(tasks.node());
    // Spreading ignores the tasks that an update will replace.
    int leaving = own.leaving().isEmpty() ? 0 : own.leaving().getOrDefault(node.id(), 0);
    boolean failing =
        failingCopies.contains(node.id())
            || tasks.isFailing(service.id(), service.template().specVersion(), now);
    return new CandidateNode(node, tasks.load(), service.id(), leaving, failing);
  }

  /** Iterates lazily over the nodes that are not excluded, in ascending order of load. */
  private final class LeastLoadedFirst implements Iterator<CandidateNode> {
    private final Set<NodeId> excluded;
    private final Iterator<Integer> loads;
    private Iterator<NodeId> group = Collections.emptyIterator();
    private NodeId next = NodeId.NONE;

    LeastLoadedFirst(Set<NodeId> excluded) {
      this.excluded = excluded;
      loads = snapshot.nodesByLoad().keys().stream().sorted().toList().iterator();
    }

    @Override
    public boolean hasNext() {
      while (next.isNone() && (group.hasNext() || loads.hasNext())) {
        if (group.hasNext()) {
          NodeId node = group.next();
          next = excluded.contains(node) ? NodeId.NONE : node;
        } else {
          group =
              snapshot.nodesByLoad().getOrDefault(loads.next(), Table.empty()).keys().iterator();
        }
      }
      return !next.isNone();
    }

    @Override
    public CandidateNode next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      NodeId node = next;
      next = NodeId.NONE;
      return candidate(snapshot.tasksOn(node));
    }
  }
}
