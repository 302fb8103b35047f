package dev.swarm.core.network.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.swarm.core.network.gossip.Message.Alive;
import docker.libnetwork.v1.Compound;
import docker.libnetwork.v1.GossipMessage;
import docker.libnetwork.v1.NetworkEvent;
import docker.libnetwork.v1.TableEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class LastWriterWinsProperties {
  private static final String NETWORK = "network";
  private static final String OWNER = "owner";
  private static final MemberAddress OTHER = GossipSimulation.address(2);

  @Property(tries = 300)
  void olderUpdateNeverOverridesNewerOne(@ForAll long seed) throws MalformedException {
    Random random = new Random(seed);
    GossipMember member = new GossipMember("self", GossipSimulation.address(1), random, 0);
    var _ = member.have(new TreeMap<>(Map.of(NETWORK, List.of())), 0);
    var _ = member.received(new Alive(1, OWNER, OTHER), OTHER, 0);
    NetworkEvent.Builder there = NetworkEvent.newBuilder().setType(NetworkEvent.Type.JOIN);
    there.setLTime(1).setNodeName(OWNER).setNetworkId(NETWORK);
    hear(member, GossipMessage.Type.NETWORK_EVENT, there.build().toByteString());

    Map<String, TableEvent> latest = new HashMap<>();
    for (int i = 0; i < 40; i++) {
      TableEvent event = event(random);
      latest.merge(event.getKey(), event, (a, b) -> a.getLTime() >= b.getLTime() ? a : b);
      Compound.Builder events = Compound.newBuilder();
      events
          .addMessagesBuilder()
          .setPayload(NetworkDbEnvelope.of(GossipMessage.Type.TABLE_EVENT, event).toByteString());
      hear(member, GossipMessage.Type.COMPOUND, events.build().toByteString());

      Set<TableRow> living =
          latest.values().stream()
              .filter(word -> word.getType() != TableEvent.Type.DELETE)
              .map(word -> new TableRow(word.getTableName(), word.getKey(), word.getValue()))
              .collect(Collectors.toSet());
      assertEquals(living, member.rowsOn(NETWORK));
    }
  }

  private static void hear(GossipMember member, GossipMessage.Type type, ByteString data)
      throws MalformedException {
    GossipMessage message = GossipMessage.newBuilder().setType(type).setData(data).build();
    var _ = member.received(new Message.User(message.toByteString()), OTHER, 0);
  }

  /** Returns a random update whose type and value depend only on its Lamport time. */
  private static TableEvent event(Random random) {
    int time = 1 + random.nextInt(20);
    boolean deleted = time % 3 == 0;
    return TableEvent.newBuilder()
        .setType(deleted ? TableEvent.Type.DELETE : TableEvent.Type.CREATE)
        .setResidualReapTime(deleted ? 1800 : 0)
        .setLTime(time)
        .setNodeName(OWNER)
        .setNetworkId(NETWORK)
        .setTableName(TableRow.PEERS)
        .setKey("key" + random.nextInt(3))
        .setValue(ByteString.copyFromUtf8("said at " + time))
        .build();
  }
}
