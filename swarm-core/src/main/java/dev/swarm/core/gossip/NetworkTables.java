package dev.swarm.core.gossip;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.core.gossip.Message.User;
import dev.swarm.core.gossip.Sending.Outbox;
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
 * The tables of each network, which all members on it hold: every row has an owner, whose latest
 * word counts. Who missed something gets everything at once, from anybody on the network.
 */
final class NetworkTables implements Attachments.Watcher {
  private static final int ROWS_MAX = 200_000;
  private static final int VALUE_BYTES_MAX = 64 << 10;
  private static final int TOLD_AT_ONCE = 3;
  private static final int EVENTS_BYTES_MAX = Members.DATAGRAM_BYTES_MAX - 5;
  private static final int EVENT_BYTES = 4;
  private static final int EVENTS_MAX = 100;
  private static final int DELETED_FOR = 1_800_000;

  /**
   * Of a row that was never known a deletion is remembered, so that older word does not bring it
   * back; but not when others are about to forget it, or it would go round for ever.
   */
  private static final int DELETED_LEARNT_FOR = DELETED_FOR / 6;

  private static final int SYNC_EVERY = 30_000;
  private static final int SYNC_AWAITED = 500;

  private record RowKey(String table, String key) {}

  /**
   * @param goneAt when the deletion is forgotten; of a row that lives {@link #LIVES}
   */
  private record Row(String owner, long time, TableRow row, long goneAt) {
    static final long LIVES = Long.MAX_VALUE;

    boolean lives() {
      return goneAt == LIVES;
    }
  }

  private final String self;
  private final Members members;
  private final RandomGenerator random;
  private final Outbox out;
  private final Attachments attachments;
  private final LamportClock clock = new LamportClock();
  private final SortedMap<String, Map<RowKey, Row>> mine = new TreeMap<>();
  private final Map<String, Rumours> rumours = new HashMap<>();

  /** Rows of networks that this member has left. Others may not notice that before it is back. */
  private final Map<String, Map<RowKey, Row>> left = new HashMap<>();

  /** Those who have come to a network of ours, and when they are given all of it. */
  private final Map<String, Long> toSync = new TreeMap<>();

  /** Those of which somebody has told everything, or nobody else is on them. */
  private final Set<String> heardOf = new HashSet<>();

  /** What {@link #news} gave last, and the networks on which that may be otherwise by now. */
  private final SortedMap<String, List<TableRow>> told = new TreeMap<>();

  private final Set<String> changed = new HashSet<>();
  private boolean metSomebody;
  private long nextSync;

  NetworkTables(String self, Members members, RandomGenerator random, Outbox out) {
    this.self = self;
    this.members = members;
    this.random = random;
    this.out = out;
    attachments = new Attachments(self, members, this);
  }

  // What this member says itself.

  /** This member is on these networks from now on, with these rows. */
  void have(SortedMap<String, ? extends Collection<TableRow>> wanted, long now) {
    for (String gone : List.copyOf(mine.keySet())) {
      if (!wanted.containsKey(gone)) {
        have(gone, List.of(), now);
        Map<RowKey, Row> rows = mine.remove(gone);
        if (rows != null) {
          rows.values().removeIf(row -> !row.owner().equals(self));
          left.put(gone, rows);
        }
        rumours.remove(gone);
        heardOf.remove(gone);
        changed.add(gone);
        attachments.set(gone, false, now);
      }
    }
    wanted.forEach(
        (network, rows) -> {
          if (!mine.containsKey(network)) {
            Map<RowKey, Row> before = left.remove(network);
            mine.put(network, before == null ? new HashMap<>() : before);
            rumours.put(network, new Rumours());
            attachments.set(network, true, now);
            List<String> there = attachments.on(network);
            there.forEach(node -> toSync.put(node, now + SYNC_AWAITED));
            if (!there.isEmpty()) {
              // What all know one can tell, and somebody may wait for it.
              syncWith(there.get(random.nextInt(there.size())), now);
            }
          }
          have(network, rows, now);
        });
  }

  private void have(String network, Collection<TableRow> wanted, long now) {
    Map<RowKey, Row> rows = mine.getOrDefault(network, Map.of());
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
    Map<RowKey, Row> rows = mine.get(network);
    Rumours news = rumours.get(network);
    if (rows != null && news != null && (rows.containsKey(key) || rows.size() < ROWS_MAX)) {
      rows.put(key, row);
      news.add(key, event(network, row, now).toByteArray());
      if (!row.owner().equals(self)) {
        changed.add(network);
      }
    }
  }

  /**
   * The others' rows on each network, the latest last; absent if they are what they were when this
   * was asked last. A network of which nobody has told yet is left out.
   */
  Optional<SortedMap<String, List<TableRow>>> news() {
    if (metSomebody) {
      for (String network : mine.keySet()) {
        if (!heardOf.contains(network) && attachments.on(network).isEmpty()) {
          heardOf.add(network);
          changed.add(network);
        }
      }
    }
    boolean news = false;
    for (String network : List.copyOf(changed)) {
      Map<RowKey, Row> rows = mine.get(network);
      if (rows == null) {
        changed.remove(network);
        news |= told.remove(network) != null;
      } else if (heardOf.contains(network)) {
        changed.remove(network);
        told.put(network, ofOthers(rows.values()));
        news = true;
      }
    }
    return news ? Optional.of(new TreeMap<>(told)) : Optional.empty();
  }

  private List<TableRow> ofOthers(Collection<Row> rows) {
    return rows.stream()
        .filter(row -> row.lives() && !row.owner().equals(self))
        .sorted(Comparator.comparingLong(Row::time).thenComparing(row -> row.row().key()))
        .map(Row::row)
        .toList();
  }

  /** Another member has told where everybody is. */
  void met() {
    metSomebody = true;
  }

  /** What this member knows of a network that it is on. */
  Set<TableRow> rowsOn(String network) {
    Set<TableRow> rows = new HashSet<>();
    mine.getOrDefault(network, Map.of()).values().stream()
        .filter(Row::lives)
        .forEach(row -> rows.add(row.row()));
    return rows;
  }

  /** Says goodbye: others forget its rows. */
  void leave() {
    attachments.leave();
  }

  // What others say.

  /**
   * @param from where it came from: who asks for everything may not be known as a member yet
   */
  void hear(ByteString message, MemberAddress from, long now) throws MalformedException {
    try {
      GossipMessage read = GossipMessage.parseFrom(message);
      ByteString data = read.getData();
      switch (read.getType()) {
        case NODE_EVENT -> attachments.hear(NodeEvent.parseFrom(data));
        case NETWORK_EVENT -> attachments.hear(NetworkEvent.parseFrom(data), now);
        case TABLE_EVENT -> row(TableEvent.parseFrom(data), now);
        case PUSH_PULL -> attachments.hear(NetworkPushPull.parseFrom(data), now);
        case BULK_SYNC -> sync(BulkSync.parseFrom(data), from, now);
        case COMPOUND -> rows(Compound.parseFrom(data), now);
        case INVALID, UNRECOGNIZED -> {} // a newer engine says something that we need not know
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
  public void came(String node, String network, long now) {
    if (!node.equals(self) && mine.containsKey(network)) {
      // It asks everybody it knows to be there, which may not have been us yet.
      toSync.putIfAbsent(node, now + SYNC_AWAITED);
    }
  }

  @Override
  public void went(String node, String network) {
    Map<RowKey, Row> rows = mine.get(network);
    if (rows != null) {
      if (rows.values().removeIf(row -> row.owner().equals(node))) {
        changed.add(network);
      }
    }
  }

  /** No more is heard of a member. */
  void went(String node) {
    attachments.went(node);
  }

  private void row(TableEvent event, long now) {
    Map<RowKey, Row> rows = mine.get(event.getNetworkId());
    RowKey key = new RowKey(event.getTableName(), event.getKey());
    if (!clock.hear(event.getLTime())
        || rows == null
        || event.getNodeName().equals(self)
        || !attachments.isOn(event.getNetworkId(), event.getNodeName())
        || event.getValue().size() > VALUE_BYTES_MAX) {
      return;
    }
    Row known = rows.get(key);
    boolean deleted = event.getType() == TableEvent.Type.DELETE;
    long remembered = Math.min(DELETED_FOR, event.getResidualReapTime() * 1000L);
    if (known == null
        ? deleted && remembered < DELETED_LEARNT_FOR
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

  // Everything at once.

  /** As {@link Attachments#state}. */
  ByteString state(boolean joins) {
    return attachments.state(joins);
  }

  private void sync(BulkSync sync, MemberAddress from, long now)
      throws InvalidProtocolBufferException {
    if (!clock.hear(sync.getLTime())) {
      return;
    }
    if (sync.getUnsolicited()) {
      // First of all: its sender's tasks wait for this.
      MemberAddress asking = members.addressOf(sync.getNodeName()).orElse(from);
      sendAll(asking, sync.getNetworksList(), false, now);
      toSync.remove(sync.getNodeName());
    }
    GossipMessage rows = GossipMessage.parseFrom(sync.getPayload());
    if (rows.getType() == GossipMessage.Type.COMPOUND) {
      rows(Compound.parseFrom(rows.getData()), now);
    }
    for (String network : sync.getNetworksList()) {
      if (mine.containsKey(network) && heardOf.add(network)) {
        changed.add(network);
      }
    }
  }

  private void sendAll(MemberAddress to, Collection<String> networks, boolean asks, long now) {
    Compound.Builder all = Compound.newBuilder();
    for (String network : networks) {
      for (Row row : mine.getOrDefault(network, Map.of()).values()) {
        all.addMessages(Simple.newBuilder().setPayload(event(network, row, now).toByteString()));
      }
    }
    BulkSync sync =
        BulkSync.newBuilder()
            .setLTime(clock.next())
            .setUnsolicited(asks)
            .setNodeName(self)
            .addAllNetworks(networks)
            .setPayload(Envelope.of(GossipMessage.Type.COMPOUND, all.build()).toByteString())
            .build();
    out.add(new Sending.Telling(to, Envelope.user(GossipMessage.Type.BULK_SYNC, sync)));
  }

  private void syncWith(String node, long now) {
    Set<String> shared = new TreeSet<>();
    for (String network : mine.keySet()) {
      if (attachments.isOn(network, node)) {
        shared.add(network);
      }
    }
    if (!shared.isEmpty()) {
      members.addressOf(node).ifPresent(to -> sendAll(to, shared, true, now));
    }
  }

  // What time brings.

  void tick(long now) {
    for (Map.Entry<String, Long> each : List.copyOf(toSync.entrySet())) {
      if (now >= each.getValue()) {
        toSync.remove(each.getKey());
        syncWith(each.getKey(), now);
      }
    }
    rumours.forEach((network, news) -> tellOthers(network, news));
    if (now >= nextSync) {
      nextSync = now + SYNC_EVERY;
      forgetDeleted(now);
      Set<String> partners = new TreeSet<>();
      for (String network : mine.keySet()) {
        List<String> there = attachments.on(network);
        if (!there.isEmpty() && there.stream().noneMatch(partners::contains)) {
          partners.add(there.get(random.nextInt(there.size())));
        }
      }
      partners.forEach(partner -> syncWith(partner, now));
    }
  }

  private void forgetDeleted(long now) {
    mine.values().forEach(rows -> rows.values().removeIf(row -> now >= row.goneAt()));
    left.values().forEach(rows -> rows.values().removeIf(row -> now >= row.goneAt()));
    left.values().removeIf(Map::isEmpty);
    attachments.forgetLeft(now);
  }

  private void tellOthers(String network, Rumours news) {
    if (news.isEmpty()) {
      return;
    }
    List<String> there = new ArrayList<>(attachments.on(network));
    if (there.isEmpty()) {
      news.clear(); // whoever comes is given everything
      return;
    }
    Collections.shuffle(there, random);
    Compound.Builder events = Compound.newBuilder();
    for (byte[] event :
        news.tell(
            EVENTS_BYTES_MAX - Members.PART_OF_DATAGRAM,
            EVENT_BYTES,
            EVENTS_MAX,
            Rumours.timesFor(there.size()))) {
      events.addMessages(Simple.newBuilder().setPayload(ByteString.copyFrom(event)));
    }
    if (events.getMessagesCount() > 0) {
      User told = Envelope.user(GossipMessage.Type.COMPOUND, events.build());
      there.stream()
          .limit(TOLD_AT_ONCE)
          .flatMap(node -> members.addressOf(node).stream())
          .forEach(to -> out.datagram(to, told));
    }
  }

  // How it is written.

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
    return Envelope.of(GossipMessage.Type.TABLE_EVENT, event.build());
  }
}
