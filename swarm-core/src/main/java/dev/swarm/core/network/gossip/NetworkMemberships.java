package dev.swarm.core.network.gossip;

import com.google.protobuf.ByteString;
import docker.libnetwork.v1.GossipMessage;
import docker.libnetwork.v1.NetworkEntry;
import docker.libnetwork.v1.NetworkEvent;
import docker.libnetwork.v1.NetworkPushPull;
import docker.libnetwork.v1.NodeEvent;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks which gossip members have joined which networks, from NetworkDB's node and network events.
 */
final class NetworkMemberships {
  private static final int ENTRIES_MAX = 1_000_000;
  private static final int LEFT_KNOWN_FOR = 1_800_000;

  /** A listener for members that join or leave a network. */
  interface Watcher {
    void joinedNetwork(String node, String network, long now);

    void leftNetwork(String node, String network);
  }

  /**
   * A member's membership in one network.
   *
   * @param leaving the member has left; the entry is kept so that an older event cannot restore it
   */
  private record Membership(long time, boolean leaving, long since) {}

  private final String self;
  private final SwimMembership swimMembership;
  private final Watcher watcher;
  private final LamportClock clock = new LamportClock();
  private final Map<String, Long> lastEventTimes = new HashMap<>();
  private final Map<String, SortedMap<String, Membership>> all = new HashMap<>();
  private int entries;

  NetworkMemberships(String self, SwimMembership swimMembership, Watcher watcher) {
    this.self = self;
    this.swimMembership = swimMembership;
    this.watcher = watcher;
    broadcast(self, NodeEvent.Type.JOIN, clock.next());
  }

  private void broadcast(String node, NodeEvent.Type type, long time) {
    swimMembership.broadcast(
        List.of(node),
        NetworkDbEnvelope.user(
            GossipMessage.Type.NODE_EVENT,
            NodeEvent.newBuilder().setType(type).setLTime(time).setNodeName(node).build()));
  }

  void set(String network, boolean on, long now) {
    put(self, network, clock.next(), !on, now);
  }

  /** Broadcasts that this member leaves the cluster, so that peers drop its memberships. */
  void leave() {
    broadcast(self, NodeEvent.Type.LEAVE, clock.next());
  }

  void receive(NodeEvent event) {
    if (isNewer(event.getNodeName(), event.getLTime())) {
      if (event.getType() == NodeEvent.Type.LEAVE) {
        forget(event.getNodeName());
      }
      broadcast(event.getNodeName(), event.getType(), event.getLTime());
    }
  }

  private boolean isNewer(String node, long time) {
    if (!clock.witness(time)
        || node.equals(self)
        || !swimMembership.isLive(node)
        || time <= lastEventTimes.getOrDefault(node, -1L)) {
      return false;
    }
    lastEventTimes.put(node, time);
    return true;
  }

  private void forget(String node) {
    SortedMap<String, Membership> gone = all.remove(node);
    if (gone != null) {
      entries -= gone.size();
      gone.keySet().forEach(network -> watcher.leftNetwork(node, network));
    }
  }

  /** Forgets a dead or departed member, including the Lamport time of its last event. */
  void removeMember(String node) {
    forget(node);
    lastEventTimes.remove(node);
  }

  void receive(NetworkEvent event, long now) {
    receive(
        event.getNodeName(),
        event.getNetworkId(),
        event.getLTime(),
        event.getType() == NetworkEvent.Type.LEAVE,
        now);
  }

  /** Merges a peer's list of which members are on which networks, received in a push/pull sync. */
  void receive(NetworkPushPull state, long now) {
    var _ = isNewer(state.getNodeName(), state.getLTime());
    for (NetworkEntry entry : state.getNetworksList()) {
      receive(entry.getNodeName(), entry.getNetworkId(), entry.getLTime(), entry.getLeaving(), now);
    }
  }

  private void receive(String node, String network, long time, boolean leaving, long now) {
    if (clock.witness(time) && !node.equals(self) && swimMembership.isLive(node)) {
      put(node, network, time, leaving, now);
    }
  }

  private void put(String node, String network, long time, boolean leaving, long now) {
    SortedMap<String, Membership> of = all.computeIfAbsent(node, key -> new TreeMap<>());
    Membership known = of.get(network);
    // Ignore a leave event for an unknown entry: if relayed, such events would never expire.
    if (known == null ? leaving || entries >= ENTRIES_MAX : time <= known.time()) {
      return;
    }
    entries += known == null ? 1 : 0;
    of.put(network, new Membership(time, leaving, now));
    if (leaving) {
      watcher.leftNetwork(node, network);
    } else if (known == null || known.leaving()) {
      watcher.joinedNetwork(node, network, now);
    }
    swimMembership.broadcast(
        List.of(node, network),
        NetworkDbEnvelope.user(
            GossipMessage.Type.NETWORK_EVENT,
            NetworkEvent.newBuilder()
                .setType(leaving ? NetworkEvent.Type.LEAVE : NetworkEvent.Type.JOIN)
                .setLTime(time)
                .setNodeName(node)
                .setNetworkId(network)
                .build()));
  }

  boolean isOn(String network, String node) {
    Membership at = all.getOrDefault(node, Collections.emptySortedMap()).get(network);
    return at != null && !at.leaving();
  }

  /** Returns the other live members on a network, sorted by name. */
  List<String> on(String network) {
    return all.keySet().stream()
        .filter(node -> !node.equals(self) && isOn(network, node) && swimMembership.isLive(node))
        .sorted()
        .toList();
  }

  /**
   * Serializes all memberships for a push/pull sync.
   *
   * @param joins whether to give this member's entries a new Lamport time, so that peers accept
   *     them again
   */
  ByteString state(boolean joins) {
    if (joins && all.containsKey(self)) {
      long time = clock.next();
      all.get(self)
          .replaceAll((key, at) -> at.leaving() ? at : new Membership(time, false, at.since()));
    }
    NetworkPushPull.Builder state =
        NetworkPushPull.newBuilder().setLTime(clock.now()).setNodeName(self);
    new TreeMap<>(all)
        .forEach((node, of) ->
            of.forEach((network, at) ->
                state.addNetworks(
                    NetworkEntry.newBuilder()
                        .setNodeName(node)
                        .setNetworkId(network)
                        .setLTime(at.time())
                        .setLeaving(at.leaving()))));
    return NetworkDbEnvelope.of(GossipMessage.Type.PUSH_PULL, state.build()).toByteString();
  }

  /** Drops the entries of members that left a network over 30 minutes ago. */
  void forgetLeft(long now) {
    for (SortedMap<String, Membership> of : all.values()) {
      int before = of.size();
      of.values().removeIf(at -> at.leaving() && now - at.since() > LEFT_KNOWN_FOR);
      entries -= before - of.size();
    }
    all.values().removeIf(Map::isEmpty);
  }
}
