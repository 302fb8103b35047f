package dev.swarm.core.network.gossip;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.swarm.core.network.gossip.Message.Ack;
import dev.swarm.core.network.gossip.Message.Alive;
import dev.swarm.core.network.gossip.Message.Dead;
import dev.swarm.core.network.gossip.Message.Exchange;
import dev.swarm.core.network.gossip.Message.IndirectPing;
import dev.swarm.core.network.gossip.Message.Nack;
import dev.swarm.core.network.gossip.Message.Peer;
import dev.swarm.core.network.gossip.Message.Ping;
import dev.swarm.core.network.gossip.Message.State;
import dev.swarm.core.network.gossip.Message.Suspect;
import dev.swarm.core.network.gossip.Message.User;
import dev.swarm.core.network.view.Ipv4;
import docker.libnetwork.v1.BulkSync;
import docker.libnetwork.v1.Compound;
import docker.libnetwork.v1.GossipMessage;
import docker.libnetwork.v1.NetworkEvent;
import docker.libnetwork.v1.PeerRow;
import docker.libnetwork.v1.ServiceRow;
import docker.libnetwork.v1.TableEvent;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the gossip codec with packets captured from Docker Engine 20.10, 26.1 and 28.5, in a swarm
 * that no longer exists.
 */
class CapturedGossipDecodingTest {
  private static final Keyring KEYS =
      new Keyring(
          List.of(
              ByteString.copyFromUtf8("an earlier key.."),
              ByteString.fromHex("00e9b53c45c8739b7eec2111dc05aacd")));

  private record Vector(byte[] wire, byte[] plain) {}

  private static Path folder() {
    try {
      URL one =
          Objects.requireNonNull(
              CapturedGossipDecodingTest.class.getResource("udp-ping-28.5.2.hex"));
      return Objects.requireNonNull(Path.of(one.toURI()).getParent());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  static Stream<String> names() throws IOException {
    try (Stream<Path> files = Files.list(folder())) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".hex"))
          .sorted()
          .toList()
          .stream();
    }
  }

  private static Vector vector(String name) throws IOException {
    List<String> lines = Files.readAllLines(folder().resolve(name), StandardCharsets.US_ASCII);
    return new Vector(hex(lines.get(0), "wire="), hex(lines.get(1), "plain="));
  }

  private static byte[] hex(String line, String label) {
    return HexFormat.of().parseHex(line.substring(label.length()));
  }

  private static List<Message> read(String name) throws IOException, MalformedException {
    Vector vector = vector(name);
    if (name.startsWith("tcp")) {
      byte[] head = Arrays.copyOf(vector.wire(), Keyring.STREAM_HEAD_BYTES);
      byte[] rest = Arrays.copyOfRange(vector.wire(), head.length, vector.wire().length);
      assertEquals(rest.length, Keyring.streamLength(head));
      byte[] plain = KEYS.openStream(head, rest);
      assertArrayEquals(vector.plain(), plain);
      return MessageCodec.stream(plain).stream().toList();
    }
    byte[] plain = KEYS.open(vector.wire());
    assertArrayEquals(vector.plain(), plain);
    return MessageCodec.datagram(plain);
  }

  @ParameterizedTest
  @MethodSource("names")
  void everyCapturedPacketDecryptsAndDecodes(String name) throws IOException, MalformedException {
    List<Message> messages = read(name);
    assertFalse(messages.isEmpty());
    for (Message message : messages) {
      if (message instanceof User user) {
        GossipMessage inner = GossipMessage.parseFrom(user.payload());
        assertEquals(user.payload(), inner.toByteString());
      }
    }
  }

  @ParameterizedTest
  @MethodSource("names")
  void capturedMessagesRoundTripThroughTheCodec(String name)
      throws IOException, MalformedException {
    for (Message message : read(name)) {
      assertEquals(Optional.of(message), MessageCodec.stream(MessageCodec.writeStream(message)));
    }
  }

  @Test
  void singleMessageIsEncodedExactlyLikeDockerEngine() throws IOException, MalformedException {
    for (String name :
        List.of(
            "udp-ping-28.5.2.hex",
            "udp-ping-20.10.24.hex",
            "udp-ack-28.5.2.hex",
            "udp-nack-28.5.2.hex",
            "udp-indping-28.5.2.hex")) {
      assertArrayEquals(vector(name).plain(), MessageCodec.write(read(name).getFirst()), name);
    }
  }

  @Test
  void capturedSwimMessagesDecodeToTheirMemberNamesAndAddresses()
      throws IOException, MalformedException {
    MemberAddress first = MemberAddress.at(Ipv4.of("10.73.0.2"));
    MemberAddress third = MemberAddress.at(Ipv4.of("10.73.0.4"));
    assertEquals(
        List.of(new Ping(1, "16997c072705", Optional.of(first), "a3776b3175c8")),
        read("udp-ping-28.5.2.hex"));
    assertEquals(
        List.of(
            new IndirectPing(519, "16997c072705", third, true, Optional.of(first), "a3776b3175c8")),
        read("udp-indping-28.5.2.hex"));
    assertEquals(List.of(new Dead(1, "16997c072705", "a3776b3175c8")), read("udp-dead-28.5.2.hex"));
    assertEquals(Ack.class, read("udp-ack-28.5.2.hex").getFirst().getClass());
    assertEquals(Nack.class, read("udp-nack-28.5.2.hex").getFirst().getClass());
    assertEquals(Suspect.class, read("udp-ping_with_suspect-28.5.2.hex").get(1).getClass());
    List<Message> several = read("udp-alive_with_netev-join-28.5.2.hex");
    assertEquals(new Alive(1, "a3776b3175c8", first), several.get(1));
    GossipMessage user = GossipMessage.parseFrom(((User) several.get(2)).payload());
    NetworkEvent joined = NetworkEvent.parseFrom(user.getData());
    assertEquals("a3776b3175c8", joined.getNodeName());
    assertEquals("uybqf8osiqhr00s2m6j3j8mfy", joined.getNetworkId());
    Exchange exchange = (Exchange) read("tcp-pushpull-join-28.5.2.hex").getFirst();
    assertEquals(List.of(new Peer("a3776b3175c8", first, 1, State.ALIVE)), exchange.peers());
  }

  @Test
  void tableEventsDecodeToEndpointAddresses() throws IOException, MalformedException {
    List<TableEvent> events =
        rows(
            ((User) read("udp-row-peer-create_with_row-ep-create-20.10.24-z.hex").getFirst())
                .payload());
    PeerRow peer = PeerRow.parseFrom(events.get(0).getValue());
    assertEquals("10.0.0.4/24", peer.getEndpointIp());
    assertEquals("02:42:0a:00:00:04", peer.getEndpointMac());
    assertEquals("10.73.0.4", peer.getTunnelEndpointIp());
    assertEquals("ingress-endpoint", ServiceRow.parseFrom(events.get(1).getValue()).getName());
    GossipMessage reply =
        GossipMessage.parseFrom(
            ((User) read("tcp-bulk-reply-rows-20.10.24.hex").getFirst()).payload());
    assertEquals(4, rows(BulkSync.parseFrom(reply.getData()).getPayload()).size());
  }

  private static List<TableEvent> rows(ByteString compound) throws IOException {
    GossipMessage message = GossipMessage.parseFrom(compound);
    assertEquals(GossipMessage.Type.COMPOUND, message.getType());
    List<TableEvent> events = new ArrayList<>();
    for (var part : Compound.parseFrom(message.getData()).getMessagesList()) {
      events.add(TableEvent.parseFrom(GossipMessage.parseFrom(part.getPayload()).getData()));
    }
    return events;
  }

  @Test
  void packetEncryptedWithAnotherKeyIsRejected() throws IOException {
    Keyring others = new Keyring(List.of(ByteString.copyFromUtf8("another swarm's!")));
    byte[] wire = vector("udp-ping-28.5.2.hex").wire();
    assertThrows(MalformedException.class, () -> others.open(wire));
  }

  @Test
  void lzwDecompressesRepeatedBytesUpToTheLimit() throws MalformedException {
    byte[] packed = HexFormat.of().parseHex("00c3081c483020");
    assertArrayEquals(
        "aaaaaaaaaa".getBytes(StandardCharsets.US_ASCII), LzwDecompressor.unpack(packed, 10));
    assertThrows(MalformedException.class, () -> LzwDecompressor.unpack(packed, 9));
  }
}
