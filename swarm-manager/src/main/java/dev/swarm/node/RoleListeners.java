package dev.swarm.node;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.worker.api.NodePhase;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Runs an application's role listeners. A versioned application declares its services there, so a
 * failed call would silently skip a release: it is repeated, and is a health problem meanwhile.
 */
final class RoleListeners {
  private final SwarmNode node;
  private final boolean versioned;
  private final Set<Object> failing = ConcurrentHashMap.newKeySet();

  RoleListeners(SwarmNode node, boolean versioned) {
    this.node = node;
    this.versioned = versioned;
  }

  Cancellable add(Consumer<LocalRole> listener) {
    return watch(listener, RoleWatcher.Calls.ON_CHANGE, versioned);
  }

  /** The declarer compares the swarm's ID itself, so it cannot miss a change between two calls. */
  void addDeclarer(WorkloadDeclarer declarer) {
    var _ = watch(declarer, RoleWatcher.Calls.PERIODIC, /* retried= */ true);
  }

  private Cancellable watch(
      Consumer<LocalRole> listener, RoleWatcher.Calls calls, boolean retried) {
    Object key = new Object();
    Consumer<LocalRole> recording =
        role -> {
          try {
            listener.accept(role);
            failing.remove(key);
          } catch (Throwable e) {
            failing.add(key);
            throw e;
          }
        };
    return RoleWatcher.start(
        new NodeRoleSource(node),
        () -> node.phase() == NodePhase.CLOSED,
        calls,
        retried ? recording : listener,
        () -> failing.contains(key),
        () -> failing.remove(key));
  }

  List<NodeCondition> conditions() {
    return failing.isEmpty()
        ? List.of()
        : List.of(new NodeCondition(NodeCondition.Kind.ROLE_LISTENER_FAILING, ""));
  }
}
