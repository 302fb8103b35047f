package dev.swarm.core.network.gossip;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.swarm.core.network.gossip.Message.Alive;
import dev.swarm.core.network.gossip.Message.Exchange;
import dev.swarm.core.network.gossip.Message.Peer;
import dev.swarm.core.network.gossip.Message.State;
import dev.swarm.core.network.gossip.Message.User;
import dev.swarm.core.network.view.Ipv4;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class GossipCodecProperties {
  private static final Keyring KEYS =
      new Keyring(List.of(ByteString.copyFromUtf8("sixteen bytes...")));

  private static void read(byte[] bytes) {
    try {
      var _ = MessageCodec.datagram(bytes);
    } catch (MalformedException e) {
      assertEquals(MalformedException.class, e.getClass());
    }
    try {
      var _ = MessageCodec.stream(bytes);
    } catch (MalformedException e) {
      assertEquals(MalformedException.class, e.getClass());
    }
  }

  @Property
  void arbitraryBytesAreDecodedOrRejectedAsMalformed(
      @ForAll @IntRange(max = 13) int type, @ForAll @Size(max = 200) byte[] body) {
    byte[] message = new byte[body.length + 1];
    message[0] = (byte) type;
    System.arraycopy(body, 0, message, 1, body.length);
    read(message);
  }

  @Property
  void corruptedMessageIsDecodedOrRejectedAsMalformed(@ForAll long seed) {
    Random random = new Random(seed);
    byte[] message = MessageCodec.writeStream(exchange(random));
    for (int i = random.nextInt(4); i >= 0; i--) {
      message[random.nextInt(message.length)] = (byte) random.nextInt();
    }
    read(message);
  }

  @Property
  void arbitraryLzwInputStaysWithinLimitOrIsRejected(@ForAll @Size(max = 300) byte[] packed) {
    try {
      assertEquals(true, LzwDecompressor.unpack(packed, 1 << 20).length <= 1 << 20);
    } catch (MalformedException e) {
      assertEquals(MalformedException.class, e.getClass());
    }
  }

  /** Returns an LZW bomb: a few kilobytes that expand to 7 MB of zeros. */
  private static byte[] bomb() {
    BitSet bits = new BitSet();
    int at = 0;
    int width = 9;
    for (int code : IntStream.concat(IntStream.of(256, 0), IntStream.range(258, 4_096)).toArray()) {
      for (int i = 0; i < width; i++) {
        bits.set(at++, (code >> i & 1) == 1);
      }
      if (code >= 258 && code + 1 == 1 << width && width < 12) {
        width++;
      }
    }
    bits.set(at); // the end code, 257
    bits.set(at + 8);
    return bits.toByteArray();
  }

  @Example
  void decompressionBombIsRejected() throws MalformedException {
    byte[] bomb = bomb();
    assertEquals(7_365_000, LzwDecompressor.unpack(bomb, MessageCodec.BYTES_MAX).length, 10_000);
    byte[] packed = new MsgPack.Writer().message(2).with("Algo", 0).with("Buf", bomb).done();
    byte[] part = ByteBuffer.allocate(packed.length + 1).put((byte) 9).put(packed).array();
    byte[] all = MessageCodec.compound(Collections.nCopies(9, part));
    assertThrows(MalformedException.class, () -> MessageCodec.datagram(all));
    assertThrows(MalformedException.class, () -> MessageCodec.stream(all));
  }

  private static Exchange exchange(Random random) {
    List<Peer> peers =
        random
            .ints(random.nextInt(50))
            .mapToObj(bits ->
                new Peer(
                    Integer.toHexString(bits),
                    new MemberAddress(new Ipv4(bits), 1 + random.nextInt(65_535)),
                    Integer.toUnsignedLong(random.nextInt()),
                    State.values()[random.nextInt(4)]))
            .toList();
    byte[] state = new byte[random.nextInt(70_000)];
    random.nextBytes(state);
    return new Exchange(random.nextBoolean(), peers, ByteString.copyFrom(state));
  }

  @Property(tries = 200)
  void messagesRoundTripThroughTheCodec(@ForAll long seed) throws MalformedException {
    Exchange exchange = exchange(new Random(seed));
    assertEquals(Optional.of(exchange), MessageCodec.stream(MessageCodec.writeStream(exchange)));
    User user = new User(exchange.state());
    assertEquals(Optional.of(user), MessageCodec.stream(MessageCodec.writeStream(user)));
    List<Message> several =
        List.of(user, new Alive(7, "a", MemberAddress.at(new Ipv4(1))), new Message.Nack(300));
    if (exchange.state().size() < 60_000) {
      assertEquals(
          several,
          MessageCodec.datagram(
              MessageCodec.compound(several.stream().map(MessageCodec::write).toList())));
    }
  }

  @Property(tries = 200)
  void encryptedMessageDecryptsUnlessTamperedWith(
      @ForAll @Size(max = 100) byte[] plain,
      @ForAll @Size(12) byte[] nonce,
      @ForAll @IntRange(max = 1000) int where)
      throws MalformedException {
    byte[] encrypted = KEYS.seal(plain, nonce);
    assertArrayEquals(plain, KEYS.open(encrypted));
    encrypted[1 + where % (encrypted.length - 1)] ^= 1;
    assertThrows(MalformedException.class, () -> KEYS.open(encrypted));
  }
}
