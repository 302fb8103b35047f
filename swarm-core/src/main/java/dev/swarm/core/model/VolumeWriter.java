package dev.swarm.core.model;

import java.util.List;
import java.util.stream.Stream;

/**
 * Says which node has one replica's latest data in one volume. It names the service, so it also
 * applies to a service that is removed and created again.
 *
 * @param source the volume's name with all templates resolved except those of the node
 * @param volume the volume's name on {@code node}
 * @param formerNodes the nodes that have older data of this replica
 * @param redirected whether the operator chose {@code node}, and no task has run there since
 */
public record VolumeWriter(
    String service,
    int replica,
    String source,
    Meta meta,
    String volume,
    NodeId node,
    List<NodeId> formerNodes,
    boolean redirected) {

  /** Limits the record of a replica that has visited many nodes. */
  private static final int FORMER_NODES_MAX = 32;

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
        service, replica, source, meta, copy.name(), copy.node(), former, byOperator);
  }

  public VolumeWriter withMeta(Meta newMeta) {
    return new VolumeWriter(
        service, replica, source, newMeta, volume, node, formerNodes, redirected);
  }
}
