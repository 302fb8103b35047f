package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Claim;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.NodePort;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.store.NodeLoad;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A node's remaining capacity while the tasks of one service are scheduled. */
public final class Room {
  private final Node node;
  private final NodeLoad load;
  private int ofService;
  private int ofAllServices;
  private boolean taken;
  private long nanoCpus;
  private long memoryBytes;
  private List<NodePort> portsTaken = List.of();
  private @Nullable GenericResourcePool generic;

  public Room(Node node, NodeLoad load, ServiceId service) {
    this.node = node;
    this.load = load;
    ofService = load.activeOf(service);
    ofAllServices = load.active();
    nanoCpus = node.description().getResources().getNanoCpus() - load.nanoCpus();
    memoryBytes = node.description().getResources().getMemoryBytes() - load.memoryBytes();
  }

  public Node node() {
    return node;
  }

  /** Returns the number of the service's runnable tasks on this node. */
  public int ofService() {
    return ofService;
  }

  /** Returns the number of all runnable tasks on this node. */
  int ofAllServices() {
    return ofAllServices;
  }

  /** Returns the capacity that would remain after one more task. This room does not change. */
  Room after(TaskPolicy policy, ServiceId service) {
    Room rest = new Room(node, load, service);
    while (rest.ofService <= ofService) {
      rest.take(policy);
    }
    return rest;
  }

  /** Whether a task was assigned to the node in this pass. */
  boolean hasTaken() {
    return taken;
  }

  /** Whether the resources and host ports for one more task are free. */
  public boolean fits(TaskPolicy policy) {
    return hasResources(policy) && hasPorts(policy);
  }

  boolean hasResources(TaskPolicy policy) {
    return (policy.nanoCpus() <= 0 || policy.nanoCpus() <= nanoCpus)
        && (policy.memoryBytes() <= 0 || policy.memoryBytes() <= memoryBytes)
        && has(policy.generic());
  }

  /**
   * Whether the resources, ports and replica limit would allow {@code next} once {@code old} has
   * stopped.
   */
  public boolean couldReplace(TaskPolicy old, TaskPolicy next) {
    return (next.nanoCpus() <= 0 || next.nanoCpus() <= nanoCpus + old.nanoCpus())
        && (next.memoryBytes() <= 0 || next.memoryBytes() <= memoryBytes + old.memoryBytes())
        && next.generic().keySet().stream()
            .allMatch(kind -> has(Map.of(kind, growth(old, next, kind))))
        && (next.maxReplicas() == 0 || ofService <= next.maxReplicas())
        && next.portsOn(node.carriesOverlays()).stream()
            .allMatch(port ->
                load.ports().keys().stream()
                    .filter(port::conflictsWith)
                    .allMatch(old.portsOn(node.carriesOverlays())::contains));
  }

  private static int growth(TaskPolicy old, TaskPolicy next, String kind) {
    return next.generic().getOrDefault(kind, 0) - old.generic().getOrDefault(kind, 0);
  }

  private boolean has(Map<String, Integer> wanted) {
    return wanted.isEmpty() || generic().has(wanted);
  }

  private GenericResourcePool generic() {
    if (generic == null) {
      generic = new GenericResourcePool(node, load);
    }
    return generic;
  }

  boolean hasPorts(TaskPolicy policy) {
    for (NodePort port : policy.portsOn(node.carriesOverlays())) {
      if (load.ports().keys().stream().anyMatch(port::conflictsWith) || portsTaken.contains(port)) {
        return false;
      }
    }
    return true;
  }

  /** Reserves capacity for one more task and returns its generic resource claims. */
  public List<Claim> take(TaskPolicy policy) {
    ofService++;
    ofAllServices++;
    taken = true;
    nanoCpus -= policy.nanoCpus();
    memoryBytes -= policy.memoryBytes();
    if (!policy.hostPorts().isEmpty()) {
      portsTaken = policy.portsOn(node.carriesOverlays());
    }
    return policy.generic().isEmpty() ? List.of() : generic().take(policy.generic());
  }
}
