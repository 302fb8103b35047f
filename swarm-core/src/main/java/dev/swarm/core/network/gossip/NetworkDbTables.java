package dev.swarm.core.network.gossip;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.core.network.gossip.Message.User;
import dev.swarm.core.network.gossip.Sending.Outbox;
import docker.libnetwork.v1.BulkSync;
import docker.libnetwork.v1.Compound;
import docker.libnetwork.v1.GossipMessage;
import docker.libnetwork.v1.NetworkEvent;
import docker.libnetwork.v1.NetworkPushPull;
import docker.libnetwork.v1.NodeEvent;
import docker.libnetwork.v1.Simple;
import docker.libnetwork.v1.TableEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * This node's replica of Docker's NetworkDB, the gossiped key-value tables that list each overlay
 * network's endpoints. Every entry is owned by one node, and the update with the highest Lamport
 * time wins. Bulk syncs with random members repair missed updates.
 */
final class NetworkDbTables implements NetworkMemberships.Watcher {
  private static final int ROWS_MAX = 200_000;
  private static final int VALUE_BYTES_MAX = 64 << 10;
  private static final int GOSSIP_FANOUT = 3;
  private static final int EVENTS_BYTES_MAX = SwimMembership.DATAGRAM_BYTES_MAX - 5;
  private static final int EVENT_BYTES = 4;
  private static final int EVENTS_MAX = 100;
  private static final int DELETED_FOR = 1_800_000;

  /**
   * The minimum remaining lifetime, in milliseconds, for storing a tombstone of an unknown entry.
   * Otherwise nearly expired tombstones would circulate forever.
   */
  private static final int UNKNOWN_TOMBSTONE_MILLIS_MIN = DELETED_FOR / 6;

  private static final int SYNC_EVERY = 30_000;
  private static final int SYNC_AWAITED = 500;

  private record RowKey(String table, String key) {}

  /**
   * An entry with its owner and Lamport time.
   *
   * @param goneAt when the tombstone expires; {@link #LIVES} if the entry is not deleted
   */
  private record Row(String owner, long time, TableRow row, long goneAt) {
    static final long LIVES = Long.MAX_VALUE;

    boolean lives() {
      return goneAt == LIVES;
    }
  }

  private final String self;
  private final SwimMembership swimMembership;
  private final RandomGenerator random;
  private final Outbox out;
  private final NetworkMemberships networkMemberships;
  private final LamportClock clock = new LamportClock();
  private final SortedMap<String, Map<RowKey, Row>> ownEntries = new TreeMap<>();
  private final Map<String, BroadcastQueue> broadcasts = new HashMap<>();

  /**
   * This member's deleted entries on networks that it left, kept in case it rejoins before peers
   * notice.
   */
  private final Map<String, Map<RowKey, Row>> left = new HashMap<>();

  /** The members that are due a bulk sync after a network join, with the time of that sync. */
  private final Map<String, Long> toSync = new TreeMap<>();

  /** The networks that have been bulk-synced, or that have no other member. */
  private final Set<String> syncedNetworks = new HashSet<>();

  private final SortedMap<String, List<TableRow>> lastReported = new TreeMap<>();

  private final Set<String> changed = new HashSet<>();
  private boolean hasSeenPeer;
  private long nextSync;

  NetworkDbTables(String self, SwimMembership swimMembership, RandomGenerator random, Outbox out) {
    this.self = self;
    this.swimMembership = swimMembership;
    this.random = random;
    this.out = out;
    networkMemberships = new NetworkMemberships(self, swimMembership, this);
  }

  // Local entries.

  /**
   * Joins and leaves overlay networks to match the keys of {@code wanted}, and replaces this node's
   * own entries on each.
   */
  void publish(SortedMap<String, ? extends Collection<TableRow>> wanted, long now) {
    for (String gone : List.copyOf(ownEntries.keySet())) {
      if (!wanted.containsKey(gone)) {
        publish(gone, List.of(), now);
        Map<RowKey, Row> rows = ownEntries.remove(gone);
        if (rows != null) {
          rows.values().removeIf(row -> !row.owner().equals(self));
          left.put(gone, rows);
        }
        broadcasts.remove(gone);
        syncedNetworks.remove(gone);
        changed.add(gone);
        networkMemberships.set(gone, false, now);
      }
    }
    wanted.forEach((network, rows) -> {
      if (!ownEntries.containsKey(network)) {
        Map<RowKey, Row> before = left.remove(network);
        ownEntries.put(network, before == null ? new HashMap<>() : before);
        broadcasts.put(network, new BroadcastQueue());
        networkMemberships.set(network, true, now);
        List<String> networkMembers = networkMemberships.on(network);
        networkMembers.forEach(node -> toSync.put(node, now + SYNC_AWAITED));
        if (!networkMembers.isEmpty()) {
          // Sync with one member immediately: it has all entries, and a task may be waiting for
          // them.
          syncWith(networkMembers.get(random.nextInt(networkMembers.size())), now);
        }
      }
      publish(network, rows, now);
    });
  }

  private void publish(String network, Collection<TableRow> wanted, long now) {
    Map<RowKey, Row> rows = ownEntries.getOrDefault(network, Map.of());
    Set<RowKey> kept = new HashSet<>();
    for (TableRow row : wanted) {
      RowKey key = new RowKey(row.table(), row.key());
      kept.add(key);
      Row known = rows.get(key);
      if (known == null || !known.lives() || !known.row().equals(row)) {
        put(network, key, new Row(self, clock.next(), row, Row.LIVES), now);
      }
    }
    for (Map.Entry<RowKey, Row> each : List.copyOf(rows.entrySet())) {
      Row row = each.getValue();
      if (row.owner().equals(self) && row.lives() && !kept.contains(each.getKey())) {
        put(network, each.getKey(), new Row(self, clock.next(), row.row(), now + DELETED_FOR), now);
      }
    }
  }

  private void put(String network, RowKey key, Row row, long now) {
    Map<RowKey, Row> rows = ownEntries.get(network);
    BroadcastQueue news = broadcasts.get(network);
    if (rows != null && news != null && (rows.containsKey(key) || rows.size() < ROWS_MAX)) {
      rows.put(key, row);
      news.add(key, event(network, row, now).toByteArray());
      if (!row.owner().equals(self)) {
        changed.add(network);
      }
    }
  }

  /**
   * Returns the NetworkDB entries of other nodes by overlay network, oldest first; empty if nothing
   * changed since the last call. Omits networks whose first sync is still pending.
   */
  Optional<SortedMap<String, List<TableRow>>> news() {
    if (hasSeenPeer) {
      for (String network : ownEntries.keySet()) {
        if (!syncedNetworks.contains(network) && networkMemberships.on(network).isEmpty()) {
          syncedNetworks.add(network);
          changed.add(network);
        }
      }
    }
    boolean news = false;
    for (String network : List.copyOf(changed)) {
      Map<RowKey, Row> rows = ownEntries.get(network);
      if (rows == null) {
        changed.remove(network);
        news |= lastReported.remove(network) != null;
      } else if (syncedNetworks.contains(network)) {
        changed.remove(network);
        lastReported.put(network, ofOthers(rows.values()));
        news = true;
      }
    }
    return news ? Optional.of(new TreeMap<>(lastReported)) : Optional.empty();
  }

  private List<TableRow> ofOthers(Collection<Row> rows) {
    return rows.stream()
        .filter(row -> row.lives() && !row.owner().equals(self))
        .sorted(Comparator.comparingLong(Row::time).thenComparing(row -> row.row().key()))
        .map(Row::row)
        .toList();
  }

  /**
   * Records that a peer has sent the full list of network memberships. From then on, a network
   * without other members counts as synced.
   */
  void met() {
    hasSeenPeer = true;
  }

  Set<TableRow> rowsOn(String network) {
    Set<TableRow> rows = new HashSet<>();
    ownEntries.getOrDefault(network, Map.of()).values().stream()
        .filter(Row::lives)
        .forEach(row -> rows.add(row.row()));
    return rows;
  }

  /** Broadcasts that this member leaves, so that others drop its entries. */
  void leave() {
    networkMemberships.leave();
  }

  // Received messages.

  /**
   * Handles a NetworkDB message.
   *
   * @param from the sender's address, for replying to a bulk sync from a member that is not known
   *     yet
   */
  void receive(ByteString message, MemberAddress from, long now) throws MalformedException {
    try {
      GossipMessage read = GossipMessage.parseFrom(message);
      ByteString data = read.getData();
      switch (read.getType()) {
        case NODE_EVENT -> networkMemberships.receive(NodeEvent.parseFrom(data));
        case NETWORK_EVENT -> networkMemberships.receive(NetworkEvent.parseFrom(data), now);
        case TABLE_EVENT -> row(TableEvent.parseFrom(data), now);
        case PUSH_PULL -> networkMemberships.receive(NetworkPushPull.parseFrom(data), now);
        case BULK_SYNC -> sync(BulkSync.parseFrom(data), from, now);
        case COMPOUND -> rows(Compound.parseFrom(data), now);
        case INVALID, UNRECOGNIZED -> {} // a newer Docker Engine may send other types
      }
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedException("malformed NetworkDB message", e);
    }
  }

  private void rows(Compound events, long now) throws InvalidProtocolBufferException {
    for (Simple part : events.getMessagesList()) {
      GossipMessage event = GossipMessage.parseFrom(part.getPayload());
      if (event.getType() == GossipMessage.Type.TABLE_EVENT) {
        row(TableEvent.parseFrom(event.getData()), now);
      }
    }
  }

  @Override
  public void joinedNetwork(String node, String network, long now) {
    if (!node.equals(self) && ownEntries.containsKey(network)) {
      // The new member syncs with the members it knows of, which may not include this one yet.
      toSync.putIfAbsent(node, now + SYNC_AWAITED);
    }
  }

  @Override
  public void leftNetwork(String node, String network) {
    Map<RowKey, Row> rows = ownEntries.get(network);
    if (rows != null) {
      if (rows.values().removeIf(row -> row.owner().equals(node))) {
        changed.add(network);
      }
    }
  }

  /** Drops the memberships and entries of a dead or departed member. */
  void leftNetwork(String node) {
    networkMemberships.removeMember(node);
  }

  private void row(TableEvent event, long now) {
    Map<RowKey, Row> rows = ownEntries.get(event.getNetworkId());
    RowKey key = new RowKey(event.getTableName(), event.getKey());
    if (!clock.witness(event.getLTime())
        || rows == null
        || event.getNodeName().equals(self)
        || !networkMemberships.isOn(event.getNetworkId(), event.getNodeName())
        || event.getValue().size() > VALUE_BYTES_MAX) {
      return;
    }
    Row known = rows.get(key);
    boolean deleted = event.getType() == TableEvent.Type.DELETE;
    long remembered = Math.min(DELETED_FOR, event.getResidualReapTime() * 1000L);
    if (known == null
        ? deleted && remembered < UNKNOWN_TOMBSTONE_MILLIS_MIN
        : event.getLTime() <= known.time()) {
      return;
    }
    put(
        event.getNetworkId(),
        key,
        new Row(
            event.getNodeName(),
            event.getLTime(),
            new TableRow(event.getTableName(), event.getKey(), event.getValue()),
            deleted ? now + (remembered <= 0 ? DELETED_FOR : remembered) : Row.LIVES),
        now);
  }

  // Full-state sync.

  ByteString state(boolean joins) {
    return networkMemberships.state(joins);
  }

  private void sync(BulkSync sync, MemberAddress from, long now)
      throws InvalidProtocolBufferException {
    if (!clock.witness(sync.getLTime())) {
      return;
    }
    if (sync.getUnsolicited()) {
      // Reply first: the sender's tasks wait for the reply.
      MemberAddress asking = swimMembership.addressOf(sync.getNodeName()).orElse(from);
      sendAll(asking, sync.getNetworksList(), false, now);
      toSync.remove(sync.getNodeName());
    }
    GossipMessage rows = GossipMessage.parseFrom(sync.getPayload());
    if (rows.getType() == GossipMessage.Type.COMPOUND) {
      rows(Compound.parseFrom(rows.getData()), now);
    }
    for (String network : sync.getNetworksList()) {
      if (ownEntries.containsKey(network) && syncedNetworks.add(network)) {
        changed.add(network);
      }
    }
  }

  private void sendAll(MemberAddress to, Collection<String> networks, boolean asks, long now) {
    Compound.Builder all = Compound.newBuilder();
    for (String network : networks) {
      for (Row row : ownEntries.getOrDefault(network, Map.of()).values()) {
        all.addMessages(Simple.newBuilder().setPayload(event(network, row, now).toByteString()));
      }
    }
    BulkSync sync =
        BulkSync.newBuilder()
            .setLTime(clock.next())
            .setUnsolicited(asks)
            .setNodeName(self)
            .addAllNetworks(networks)
            .setPayload(
                NetworkDbEnvelope.of(GossipMessage.Type.COMPOUND, all.build()).toByteString())
            .build();
    out.add(new Sending.Telling(to, NetworkDbEnvelope.user(GossipMessage.Type.BULK_SYNC, sync)));
  }

  private void syncWith(String node, long now) {
    Set<String> shared = new TreeSet<>();
    for (String network : ownEntries.keySet()) {
      if (networkMemberships.isOn(network, node)) {
        shared.add(network);
      }
    }
    if (!shared.isEmpty()) {
      swimMembership.addressOf(node).ifPresent(to -> sendAll(to, shared, true, now));
    }
  }

  // Periodic work.

  void tick(long now) {
    for (Map.Entry<String, Long> each : List.copyOf(toSync.entrySet())) {
      if (now >= each.getValue()) {
        toSync.remove(each.getKey());
        syncWith(each.getKey(), now);
      }
    }
    broadcasts.forEach((network, news) -> sendBroadcasts(network, news));
    if (now >= nextSync) {
      nextSync = now + SYNC_EVERY;
      forgetDeleted(now);
      Set<String> partners = new TreeSet<>();
      for (String network : ownEntries.keySet()) {
        List<String> networkMembers = networkMemberships.on(network);
        if (!networkMembers.isEmpty() && networkMembers.stream().noneMatch(partners::contains)) {
          partners.add(networkMembers.get(random.nextInt(networkMembers.size())));
        }
      }
      partners.forEach(partner -> syncWith(partner, now));
    }
  }

  private void forgetDeleted(long now) {
    ownEntries.values().forEach(rows -> rows.values().removeIf(row -> now >= row.goneAt()));
    left.values().forEach(rows -> rows.values().removeIf(row -> now >= row.goneAt()));
    left.values().removeIf(Map::isEmpty);
    networkMemberships.forgetLeft(now);
  }

  private void sendBroadcasts(String network, BroadcastQueue news) {
    if (news.isEmpty()) {
      return;
    }
    List<String> networkMembers = new ArrayList<>(networkMemberships.on(network));
    if (networkMembers.isEmpty()) {
      news.clear(); // a member that joins later gets a bulk sync
      return;
    }
    Collections.shuffle(networkMembers, random);
    Compound.Builder events = Compound.newBuilder();
    for (byte[] event :
        news.nextBatch(
            EVENTS_BYTES_MAX - SwimMembership.PART_OF_DATAGRAM,
            EVENT_BYTES,
            EVENTS_MAX,
            BroadcastQueue.retransmitLimit(networkMembers.size()))) {
      events.addMessages(Simple.newBuilder().setPayload(ByteString.copyFrom(event)));
    }
    if (events.getMessagesCount() > 0) {
      User message = NetworkDbEnvelope.user(GossipMessage.Type.COMPOUND, events.build());
      networkMembers.stream()
          .limit(GOSSIP_FANOUT)
          .flatMap(node -> swimMembership.addressOf(node).stream())
          .forEach(to -> out.datagram(to, message));
    }
  }

  // Encoding.

  private GossipMessage event(String network, Row row, long now) {
    TableEvent.Builder event =
        TableEvent.newBuilder()
            .setLTime(row.time())
            .setNodeName(row.owner())
            .setNetworkId(network)
            .setTableName(row.row().table())
            .setKey(row.row().key())
            .setValue(row.row().value());
    if (row.lives()) {
      event.setType(row.row().isDisabled() ? TableEvent.Type.UPDATE : TableEvent.Type.CREATE);
    } else {
      event
          .setType(TableEvent.Type.DELETE)
          .setResidualReapTime((int) Math.max(1, (row.goneAt() - now) / 1000));
    }
    return NetworkDbEnvelope.of(GossipMessage.Type.TABLE_EVENT, event.build());
  }
}
