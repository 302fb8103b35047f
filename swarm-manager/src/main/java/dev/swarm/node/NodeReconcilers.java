package dev.swarm.node;

import com.google.protobuf.Message;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.manager.Manager;
import dev.swarm.node.client.FencedReconciler;
import dev.swarm.node.client.ReconcileLoop;
import dev.swarm.node.client.SwarmObjects;
import dev.swarm.worker.api.NodePhase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;

/** Connects an application's reconcilers to its node's role, manager and health. */
final class NodeReconcilers {
  private final SwarmNode node;
  private final List<ReconcileLoop> loops = new CopyOnWriteArrayList<>();

  NodeReconcilers(SwarmNode node) {
    this.node = node;
  }

  <T extends Message> ReconcileLoop start(
      SwarmObjects<T> objects, Map<String, String> labels, FencedReconciler<T> reconciler) {
    ReconcileLoop loop =
        ReconcileLoop.start(objects, labels, reconciler, this::confirmLeadership, Optional.empty());
    loops.removeIf(ReconcileLoop::isClosed);
    loops.add(loop);
    var _ =
        RoleWatcher.start(
            new NodeRoleSource(node),
            () -> loop.isClosed() || node.phase() == NodePhase.CLOSED,
            RoleWatcher.Calls.ON_CHANGE,
            role -> loop.setLeading(role == LocalRole.LEADER),
            () -> false,
            loop::close);
    return loop;
  }

  private OptionalLong confirmLeadership() throws InterruptedException {
    Optional<Manager> manager = node.manager();
    return manager.isPresent() ? manager.get().confirmLeadership() : OptionalLong.empty();
  }

  List<NodeCondition> conditions() {
    return loops.stream().flatMap(loop -> loop.conditions().stream()).toList();
  }

  void close() {
    loops.forEach(ReconcileLoop::close);
  }
}
