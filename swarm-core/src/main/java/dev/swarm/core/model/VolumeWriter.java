package dev.swarm.core.model;

import dev.swarm.core.base.constraint.Constraint;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Says which node has one replica's latest data in one volume. It names the service, so it also
 * applies to a service that is removed and created again.
 *
 * @param source the volume's name with all templates resolved except those of the node
 * @param volume the volume's name on {@code node}
 * @param formerNodes the nodes that have older data of this replica
 * @param redirected whether the operator chose {@code node}, and no task has run there since
 * @param hostname the node's host name when the replica last started there; empty if it has not
 * @param address the node's address at that time
 */
public record VolumeWriter(
    String service,
    int replica,
    String source,
    Meta meta,
    String volume,
    NodeId node,
    List<NodeId> formerNodes,
    boolean redirected,
    String hostname,
    String address) {

  /** Limits the record of a replica that has visited many nodes. */
  private static final int FORMER_NODES_MAX = 32;

  /** Returns the record of a replica's first start on the volume. */
  public static VolumeWriter first(
      String service, int replica, String source, String volume, Node node) {
    return new VolumeWriter(
        service,
        replica,
        source,
        Meta.NONE,
        volume,
        node.id(),
        List.of(),
        false,
        node.hostname(),
        node.address());
  }

  public static String id(String service, int replica, String source) {
    return service + "/" + replica + "/" + source;
  }

  public String id() {
    return id(service, replica, source);
  }

  /** Returns the ID of the {@link NodeVolume} that has the data. */
  public String copyId() {
    return NodeVolume.id(volume, node);
  }

  /** Returns this writer with its latest data in {@code copy}. */
  public VolumeWriter at(NodeVolume copy, boolean byOperator) {
    List<NodeId> former =
        Stream.concat(Stream.of(node), formerNodes.stream())
            .filter(other -> !other.equals(copy.node()))
            .limit(FORMER_NODES_MAX)
            .toList();
    return new VolumeWriter(
        service, replica, source, meta, copy.name(), copy.node(), former, byOperator, "", "");
  }

  /** Returns this writer after a start on {@code running}. */
  public VolumeWriter startedOn(Node running) {
    return new VolumeWriter(
        service,
        replica,
        source,
        meta,
        volume,
        node,
        formerNodes,
        redirected,
        running.hostname(),
        running.address());
  }

  /**
   * Whether the constraint admitted the node under the host name or address that it had when the
   * replica started. If it excludes the node now, the machine has changed, not the placement.
   */
  public boolean wasAdmittedBy(Constraint constraint) {
    return switch (constraint.key().toLowerCase(Locale.ROOT)) {
      case "node.hostname" -> !hostname.isEmpty() && constraint.matchesValue(hostname);
      case "node.ip" -> !address.isEmpty() && constraint.matchesValue(address);
      default -> false;
    };
  }

  /**
   * Whether this is the service's record, and only a new host name or address excludes the node.
   */
  public boolean lostOnlyItsName(Service of, Node now) {
    return of.name().equals(service)
        && of.template().policy().constraints().stream()
            .allMatch(one -> one.matches(now) || wasAdmittedBy(one));
  }

  public VolumeWriter withMeta(Meta newMeta) {
    return new VolumeWriter(
        service,
        replica,
        source,
        newMeta,
        volume,
        node,
        formerNodes,
        redirected,
        hostname,
        address);
  }
}
