package dev.swarm.compose.yaml;

/** The two meanings that Docker gives to a Compose file. */
public enum ComposeDialect {
  /** As {@code docker stack deploy} reads it. */
  STACK,
  /** As {@code docker compose} reads it. */
  PROJECT
}
