package dev.swarm.core.model.spec;

/** The node label with the name under which a peer list has made the node a manager. */
public final class SeatLabel {
  /** Its value is empty for a former peer, which is promoted if it is listed again. */
  public static final String KEY = "dev.swarm.bootstrap-peer";

  private SeatLabel() {}
}
