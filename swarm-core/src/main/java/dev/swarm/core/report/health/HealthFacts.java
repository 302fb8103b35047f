package dev.swarm.core.report.health;

import dev.swarm.core.orchestration.MassFailure;
import dev.swarm.core.orchestration.NodeWaits;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The observed state of a cluster's managers, nodes, networks and services, from which its health
 * report is derived.
 *
 * @param at when the facts were gathered
 * @param managers the voting managers, sorted by name
 * @param setAside descriptions of the objects that the leader skips after an internal error
 * @param holdsStill whether orchestration is paused after a restore from a backup or an adoption
 * @param tasksStayUntil until when rescheduling is delayed because many nodes failed together; a
 *     past time, such as {@link Instant#MIN}, if it is not delayed
 * @param leaderHeard whether the leader answered the request for facts that only it has
 * @param services all services, sorted by name
 * @param waits tasks that stay on a Down node instead of being rescheduled
 * @param adopting whether an adoption is the reason why orchestration is paused
 * @param missingData the volumes on which tasks started without their latest data
 * @param lastEntryAt the timestamp of the last Raft entry
 * @param rootCaUntil when the root CA expires; empty if unknown
 * @param expiringUsers when each user who expires soon does so, by name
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
    List<NodeWaits.Wait> waits,
    boolean adopting,
    List<MissingData> missingData,
    Instant lastEntryAt,
    Optional<Instant> rootCaUntil,
    Map<String, Instant> expiringUsers) {
  public HealthFacts {
    managers = List.copyOf(managers);
    nodes = List.copyOf(nodes);
    pending = List.copyOf(pending);
    networks = List.copyOf(networks);
    setAside = List.copyOf(setAside);
    services = List.copyOf(services);
    waits = List.copyOf(waits);
    missingData = List.copyOf(missingData);
    expiringUsers = Map.copyOf(expiringUsers);
  }

  /**
   * Builds the input of a health report from the given manager and node health, plus the health of
   * the tasks, networks and services in {@code state}.
   */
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
        NodeWaits.of(state, at),
        OrchestrationPause.isAdoption(state),
        MissingData.of(state),
        state.at(),
        DateHealthRules.rootCaUntil(state),
        DateHealthRules.expiringUsers(state, at));
  }
}
