package dev.swarm.core.model;

import java.util.List;

/**
 * A named volume on one node. Volumes with the same name on different nodes are independent copies.
 *
 * @param services the names of the services that have written it, the latest newcomer last
 * @param dataLeftOn the node that had the data of a task that then started here; otherwise {@link
 *     NodeId#NONE}
 * @param outdated whether a task started here on data that had been left behind
 */
public record NodeVolume(
    String name,
    NodeId node,
    Meta meta,
    State state,
    List<String> services,
    NodeId dataLeftOn,
    boolean outdated) {

  /** Whether a copy's data is fit for use. */
  public enum State {
    /** It has the latest data of its writers. */
    CURRENT,
    /** All its writers have since gone to other nodes. */
    LEFT_BEHIND,
    /** A move or an import to this node has not finished. */
    INCOMPLETE
  }

  /** Returns a current copy that no service has written. */
  public static NodeVolume of(String name, NodeId node) {
    return new NodeVolume(name, node, Meta.NONE, State.CURRENT, List.of(), NodeId.NONE, false);
  }

  public static String id(String name, NodeId node) {
    return node.value() + "/" + name;
  }

  public String id() {
    return id(name, node);
  }

  /** Whether a task started here without its latest data, and the operator has not accepted it. */
  public boolean isUnresolved() {
    return outdated || !dataLeftOn.isNone();
  }

  public NodeVolume resolved() {
    return withLoss(NodeId.NONE, false);
  }

  public NodeVolume withLoss(NodeId leftOn, boolean isOutdated) {
    return new NodeVolume(name, node, meta, state, services, leftOn, isOutdated);
  }

  public NodeVolume withState(State newState) {
    return new NodeVolume(name, node, meta, newState, services, dataLeftOn, outdated);
  }

  public NodeVolume withServices(List<String> names) {
    return new NodeVolume(name, node, meta, state, List.copyOf(names), dataLeftOn, outdated);
  }

  public NodeVolume withMeta(Meta newMeta) {
    return new NodeVolume(name, node, newMeta, state, services, dataLeftOn, outdated);
  }
}
