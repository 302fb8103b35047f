package dev.swarm.compose;

/** The two meanings that Docker gives to a Compose file. */
enum ComposeDialect {
  /** As {@code docker stack deploy} reads it. */
  STACK,
  /** As {@code docker compose} reads it. */
  PROJECT
}
