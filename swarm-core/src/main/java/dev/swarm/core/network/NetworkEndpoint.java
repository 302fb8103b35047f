package dev.swarm.core.network;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import java.util.List;
import java.util.Optional;

/**
 * A task's place on a network.
 *
 * @param given its hardware address, where that does not follow from {@code address}
 * @param service {@link ServiceId#NONE} for a container that a node's user attached
 * @param names its own: the container's first, then those of its host
 * @param aliases further names of its service on this network
 * @param draining it is being stopped: flows that exist live on, new ones are not sent to it
 * @param healthy it runs, and its health check, if it has one, passes
 */
public record NetworkEndpoint(
    TaskId task,
    Ipv4 address,
    Optional<MacAddress> given,
    NodeId node,
    ServiceId service,
    List<String> names,
    List<String> aliases,
    boolean draining,
    boolean healthy) {
  public NetworkEndpoint {
    names = List.copyOf(names);
    aliases = List.copyOf(aliases);
  }

  /** One whose hardware address follows from its own, as all do that managers of ours tell. */
  public NetworkEndpoint(
      TaskId task,
      Ipv4 address,
      NodeId node,
      ServiceId service,
      List<String> names,
      List<String> aliases,
      boolean draining,
      boolean healthy) {
    this(task, address, Optional.empty(), node, service, names, aliases, draining, healthy);
  }

  public MacAddress mac() {
    return given.orElseGet(() -> MacAddress.of(address));
  }

  /** The same place, of a task that does not answer. */
  NetworkEndpoint silent() {
    return new NetworkEndpoint(
        task, address, given, node, service, names, aliases, draining, false);
  }

  /** Returns the marker that keeps this endpoint's address after its task has ended. */
  public NetworkEndpoint tombstone() {
    return new NetworkEndpoint(
        task, address, given, NodeId.NONE, ServiceId.NONE, List.of(), List.of(), false, false);
  }

  /** Whether this is a {@link #tombstone}. Only a worker creates these, for its own kernel. */
  public boolean isTombstone() {
    return node.isNone();
  }

  /** Whether new flows and lookups may be given it. */
  public boolean serves() {
    return healthy && !draining;
  }
}
