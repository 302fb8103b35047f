package dev.swarm.core.health;

import dev.swarm.core.orchestrator.MassFailure;
import dev.swarm.core.orchestrator.NodeWaits;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;
import java.util.List;

/**
 * Everything that the health of a cluster is judged by.
 *
 * @param at when they were gathered
 * @param managers all that vote, by name
 * @param setAside what the leader does not look after because of a fault in the program, in words
 * @param holdsStill whether it was restored from a backup, and does nothing of its own accord yet
 * @param tasksStayUntil until when tasks of nodes that vanished together are replaced nowhere;
 *     {@link Instant#MIN} if none did
 * @param leaderHeard whether the leader was asked for what only it knows, and answered
 * @param services all services, by name
 * @param waits tasks that wait for their Down node
 */
public record HealthFacts(
    Instant at,
    List<ManagerHealth> managers,
    List<NodeHealth> nodes,
    List<PendingTasks> pending,
    List<NetworkHealth> networks,
    List<String> setAside,
    boolean holdsStill,
    Instant tasksStayUntil,
    boolean leaderHeard,
    List<ServiceHealth> services,
    List<NodeWaits.Wait> waits) {
  public HealthFacts {
    managers = List.copyOf(managers);
    nodes = List.copyOf(nodes);
    pending = List.copyOf(pending);
    networks = List.copyOf(networks);
    setAside = List.copyOf(setAside);
    services = List.copyOf(services);
    waits = List.copyOf(waits);
  }

  /** Facts about a cluster without services. */
  public HealthFacts(
      Instant at,
      List<ManagerHealth> managers,
      List<NodeHealth> nodes,
      List<PendingTasks> pending,
      List<NetworkHealth> networks,
      List<String> setAside,
      boolean holdsStill,
      Instant tasksStayUntil,
      boolean leaderHeard) {
    this(
        at,
        managers,
        nodes,
        pending,
        networks,
        setAside,
        holdsStill,
        tasksStayUntil,
        leaderHeard,
        List.of(),
        List.of());
  }

  /** With what {@code state} says of everything but nodes and managers. */
  public static HealthFacts of(
      Instant at,
      Snapshot state,
      List<ManagerHealth> managers,
      List<NodeHealth> nodes,
      List<String> setAside,
      boolean leaderHeard) {
    return new HealthFacts(
        at,
        managers,
        nodes,
        PendingTasks.of(state),
        NetworkHealth.of(state),
        setAside,
        state.holdsStill(),
        MassFailure.heldUntil(state),
        leaderHeard,
        ServiceHealth.of(state, at),
        NodeWaits.of(state, at));
  }
}
