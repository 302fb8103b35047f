package dev.swarm.cli.e2e.fleet.agents;

public enum AgentProtocol {
  /** A Docker Engine worker. */
  SWARMKIT,
  /** A worker that runs the Swarm daemon. */
  NATIVE
}
