package dev.swarm.cli.e2e.fleet.agents;

/** The kinds of worker that the load generator can simulate. */
public enum AgentProtocol {
  /** A Docker Engine worker. */
  SWARMKIT,
  /** A worker that runs the Swarm daemon. */
  NATIVE
}
