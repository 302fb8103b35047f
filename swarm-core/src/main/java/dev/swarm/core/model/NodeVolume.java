package dev.swarm.core.model;

import dev.swarm.v1.VolumeMark;
import java.util.List;
import java.util.Map;

/**
 * A named volume on one node. Volumes with the same name on different nodes are independent copies.
 *
 * @param services the names of the services that have written it, the latest newcomer last
 * @param dataLeftOn the node that had the data of a task that then started here; otherwise {@link
 *     NodeId#NONE}
 * @param outdated whether a task started here on data that had been left behind
 * @param mark what the node last reported; empty if it has reported none
 * @param departures what the operator chose for the services that cannot run on the node
 * @param gathers whether tasks that read the volume on other nodes are replaced. False for a copy
 *     from before feature level 8, so that an upgrade moves no task
 */
public record NodeVolume(
    String name,
    NodeId node,
    Meta meta,
    State state,
    List<String> services,
    NodeId dataLeftOn,
    boolean outdated,
    VolumeMark mark,
    Map<String, Departure> departures,
    boolean gathers) {

  /** Whether a copy's data is fit for use. */
  public enum State {
    /** It has the latest data of its writers. */
    CURRENT,
    /** All its writers have since gone to other nodes. */
    LEFT_BEHIND,
    /** A move or an import to this node has not finished. */
    INCOMPLETE,
    /** Its node reports it, but no record accounts for its writes. */
    FOUND,
    /** It should be current, but its node reports that the latest data is no longer there. */
    MISSING
  }

  /** How a service leaves a copy's node. */
  public enum Departure {
    WITHOUT_DATA,
    WITH_DATA
  }

  /** Creates a copy as feature level 7 stores it. */
  public NodeVolume(
      String name,
      NodeId node,
      Meta meta,
      State state,
      List<String> services,
      NodeId dataLeftOn,
      boolean outdated) {
    this(
        name,
        node,
        meta,
        state,
        services,
        dataLeftOn,
        outdated,
        VolumeMark.getDefaultInstance(),
        Map.of(),
        false);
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
    return state != State.FOUND && (outdated || !dataLeftOn.isNone());
  }

  /** Whether tasks expect their latest data here. */
  public boolean isLatest() {
    return state == State.CURRENT || state == State.MISSING;
  }

  public boolean departs(String service, Departure how) {
    return departures.get(service) == how;
  }

  public NodeVolume withMark(VolumeMark reported) {
    return new NodeVolume(
        name, node, meta, state, services, dataLeftOn, outdated, reported, departures, gathers);
  }

  public NodeVolume withDepartures(Map<String, Departure> chosen) {
    return new NodeVolume(
        name, node, meta, state, services, dataLeftOn, outdated, mark, Map.copyOf(chosen), gathers);
  }

  public NodeVolume gathering() {
    return new NodeVolume(
        name, node, meta, state, services, dataLeftOn, outdated, mark, departures, true);
  }

  public NodeVolume resolved() {
    return withLoss(NodeId.NONE, false);
  }

  public NodeVolume withLoss(NodeId leftOn, boolean isOutdated) {
    return new NodeVolume(
        name, node, meta, state, services, leftOn, isOutdated, mark, departures, gathers);
  }

  public NodeVolume withState(State newState) {
    return new NodeVolume(
        name, node, meta, newState, services, dataLeftOn, outdated, mark, departures, gathers);
  }

  public NodeVolume withServices(List<String> names) {
    return new NodeVolume(
        name,
        node,
        meta,
        state,
        List.copyOf(names),
        dataLeftOn,
        outdated,
        mark,
        departures,
        gathers);
  }

  public NodeVolume withMeta(Meta newMeta) {
    return new NodeVolume(
        name, node, newMeta, state, services, dataLeftOn, outdated, mark, departures, gathers);
  }
}
