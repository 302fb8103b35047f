package dev.swarm.cli.e2e.fleet.agents;

import java.util.Map;

/**
 * The state of all simulated agents. Event counts are totals since the load generator started.
 *
 * @param connected agents that have a session, their assignments and an acknowledged heartbeat
 * @param sessionsLost established sessions that ended
 * @param heartbeatsRepeated late heartbeats that native agents repeated on a new connection
 * @param joinRetries failed attempts to obtain a certificate
 * @param running the number of running tasks for each revision of the service spec
 * @param tasksStarted tasks that reached Running
 * @param tasksStopped running tasks that were shut down or unassigned
 * @param statusesPending task statuses that SwarmKit agents have not delivered yet
 * @param networkBytes the size of the network updates that all agents received
 * @param endpointsKnown healthy endpoints in the first agent's view, over all its networks
 */
public record FleetStatus(
    int connected,
    long sessionsLost,
    long heartbeatsRepeated,
    long joinRetries,
    Map<String, Long> running,
    long tasksStarted,
    long tasksStopped,
    long statusesPending,
    long networkBytes,
    long endpointsKnown) {

  public boolean runsOnly(String revision, long tasks) {
    return running.getOrDefault(revision, 0L) == tasks && tasksStarted - tasksStopped == tasks;
  }
}
