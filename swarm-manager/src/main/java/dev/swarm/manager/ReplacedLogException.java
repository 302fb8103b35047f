package dev.swarm.manager;

import java.io.IOException;

/** A manager must join again, but its former Raft log must first be quarantined. */
public final class ReplacedLogException extends IOException {
  private static final long serialVersionUID = 1L;

  ReplacedLogException() {
    super("a restore or a forced new cluster has replaced this manager's Raft log");
  }
}
