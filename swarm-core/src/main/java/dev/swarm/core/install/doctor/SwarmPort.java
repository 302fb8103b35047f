package dev.swarm.core.install.doctor;

import java.util.List;

/**
 * A port on which a node accepts traffic from other nodes.
 *
 * @param protocol {@code tcp} or {@code udp}
 */
public record SwarmPort(int number, String protocol, Use use) {
  private static final int GOSSIP_PORT = 7946;

  /** The kind of traffic on a port. */
  public enum Use {
    MANAGEMENT,
    DATA_PATH,
    /** Needed only in a swarm with Docker Engine nodes. */
    GOSSIP
  }

  public static List<SwarmPort> all(int management, int dataPath) {
    return List.of(
        new SwarmPort(management, "tcp", Use.MANAGEMENT),
        new SwarmPort(dataPath, "udp", Use.DATA_PATH),
        new SwarmPort(GOSSIP_PORT, "tcp", Use.GOSSIP),
        new SwarmPort(GOSSIP_PORT, "udp", Use.GOSSIP));
  }

  @Override
  public String toString() {
    return number + "/" + protocol;
  }
}
