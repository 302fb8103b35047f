package dev.swarm.manager;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.net.HostPort;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The present addresses of managers that Raft still lists at an old one. If most managers move at
 * once, they need these to elect the leader that records the change. Thread-safe.
 */
final class MovedManagers {
  /** Keyed by the listed address too, so that an entry ends when Raft records any new one. */
  private final Map<Peer, String> moved = new ConcurrentHashMap<>();

  /** Returns whether this changes the address to dial. */
  boolean record(Peer listed, String address) {
    boolean changes = !address.equals(moved.getOrDefault(listed, listed.address()));
    moved.keySet().removeIf(old -> old.id().equals(listed.id()) && !old.equals(listed));
    moved.put(listed, address);
    return changes;
  }

  HostPort addressOf(Peer listed) {
    return HostPort.exact(moved.getOrDefault(listed, listed.address()));
  }

  List<String> before(List<String> others) {
    return Stream.concat(moved.values().stream(), others.stream()).distinct().toList();
  }
}
