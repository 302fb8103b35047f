package dev.swarm.core.network.gossip;

import com.google.protobuf.ByteString;
import dev.swarm.core.network.gossip.Message.Ack;
import dev.swarm.core.network.gossip.Message.Alive;
import dev.swarm.core.network.gossip.Message.Dead;
import dev.swarm.core.network.gossip.Message.Exchange;
import dev.swarm.core.network.gossip.Message.Failure;
import dev.swarm.core.network.gossip.Message.IndirectPing;
import dev.swarm.core.network.gossip.Message.Nack;
import dev.swarm.core.network.gossip.Message.Peer;
import dev.swarm.core.network.gossip.Message.Ping;
import dev.swarm.core.network.gossip.Message.State;
import dev.swarm.core.network.gossip.Message.Suspect;
import dev.swarm.core.network.gossip.Message.User;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/** Encodes and decodes unencrypted gossip messages in memberlist's wire format. */
public final class MessageCodec {
  /** The maximum message size: enough for a full sync of 15,000 tasks on a network. */
  public static final int BYTES_MAX = 8 << 20;

  private static final int PING = 0;
  private static final int INDIRECT_PING = 1;
  private static final int ACK = 2;
  private static final int SUSPECT = 3;
  private static final int ALIVE = 4;
  private static final int DEAD = 5;
  private static final int EXCHANGE = 6;
  private static final int COMPOUND = 7;
  private static final int USER = 8;
  private static final int PACKED = 9;
  private static final int NACK = 11;
  private static final int CHECKED = 12;
  private static final int FAILURE = 13;

  /** The maximum size of a datagram after decompression. */
  private static final int DATAGRAM_BYTES_MAX = 1 << 20;

  private static final int PARTS_MAX = 255;
  private static final int PEERS_MAX = 100_000;
  private static final int NESTED_MAX = 4;

  /**
   * The memberlist protocol versions: minimum 1, maximum 5, current 2. The delegate versions are
   * unused.
   */
  private static final byte[] VERSIONS = {1, 5, 2, 0, 0, 0};

  private final List<Message> read = new ArrayList<>();
  private final boolean stream;

  /**
   * The remaining decompression budget in bytes: many small parts could otherwise exhaust the
   * memory.
   */
  private int unpackable;

  private MessageCodec(boolean stream) {
    this.stream = stream;
    unpackable = stream ? BYTES_MAX : DATAGRAM_BYTES_MAX;
  }

  /** Decodes the messages of a UDP datagram, skipping unknown types. */
  public static List<Message> datagram(byte[] plain) throws MalformedException {
    return read(plain, false);
  }

  /** Decodes the message of a TCP stream, or returns empty if its type is unknown. */
  public static Optional<Message> stream(byte[] plain) throws MalformedException {
    return read(plain, true).stream().findFirst();
  }

  private static List<Message> read(byte[] plain, boolean stream) throws MalformedException {
    MessageCodec codec = new MessageCodec(stream);
    try {
      codec.read(ByteBuffer.wrap(plain), 0);
    } catch (BufferUnderflowException e) {
      throw new MalformedException("the gossip message is truncated", e);
    }
    return codec.read;
  }

  private void read(ByteBuffer from, int nested) throws MalformedException {
    if (nested > NESTED_MAX) {
      throw new MalformedException("gossip messages are nested too deeply");
    }
    int type = Byte.toUnsignedInt(from.get());
    switch (type) {
      case CHECKED -> {
        int claimed = from.getInt();
        CRC32 sum = new CRC32();
        sum.update(from.duplicate());
        if ((int) sum.getValue() != claimed) {
          throw new MalformedException("checksum mismatch");
        }
        read(from, nested + 1);
      }
      case PACKED -> {
        byte[] unpacked = LzwDecompressor.unpack(MsgPack.read(from).bytes("Buf"), unpackable);
        unpackable -= unpacked.length;
        read(ByteBuffer.wrap(unpacked), nested + 1);
      }
      case COMPOUND -> {
        int[] lengths = new int[Byte.toUnsignedInt(from.get())];
        for (int i = 0; i < lengths.length; i++) {
          lengths[i] = Short.toUnsignedInt(from.getShort());
        }
        for (int length : lengths) {
          read(ByteBuffer.wrap(bytes(from, length)), nested + 1);
        }
      }
      default -> message(type, from).ifPresent(read::add);
    }
  }

  private Optional<Message> message(int type, ByteBuffer from) throws MalformedException {
    return switch (type) {
      case USER -> Optional.of(new User(payload(from)));
      case EXCHANGE -> stream ? Optional.of(exchange(from)) : Optional.empty();
      case PING, INDIRECT_PING, ACK, NACK, SUSPECT, ALIVE, DEAD, FAILURE ->
          message(type, MsgPack.read(from));
      default -> Optional.empty();
    };
  }

  private static Optional<Message> message(int type, MsgPack in) {
    return switch (type) {
      case PING ->
          Optional.of(
              new Ping(in.number("SeqNo"), in.text("Node"), replyTo(in), in.text("SourceNode")));
      case INDIRECT_PING ->
          MemberAddress.read(in.bytes("Target"), in.number("Port"))
              .map(target ->
                  new IndirectPing(
                      in.number("SeqNo"),
                      in.text("Node"),
                      target,
                      in.flag("Nack"),
                      replyTo(in),
                      in.text("SourceNode")));
      case ACK -> Optional.of(new Ack(in.number("SeqNo")));
      case NACK -> Optional.of(new Nack(in.number("SeqNo")));
      case SUSPECT ->
          Optional.of(new Suspect(in.number("Incarnation"), in.text("Node"), in.text("From")));
      case DEAD ->
          Optional.of(new Dead(in.number("Incarnation"), in.text("Node"), in.text("From")));
      case ALIVE ->
          MemberAddress.read(in.bytes("Addr"), in.number("Port"))
              .map(address -> new Alive(in.number("Incarnation"), in.text("Node"), address));
      default -> Optional.of(new Failure(in.text("Error")));
    };
  }

  private static Optional<MemberAddress> replyTo(MsgPack in) {
    return MemberAddress.read(in.bytes("SourceAddr"), in.number("SourcePort"));
  }

  private ByteString payload(ByteBuffer from) throws MalformedException {
    long length = stream ? MsgPack.read(from).number("UserMsgLen") : from.remaining();
    return ByteString.copyFrom(bytes(from, length));
  }

  private static byte[] bytes(ByteBuffer from, long length) throws MalformedException {
    if (length < 0 || length > from.remaining()) {
      throw new MalformedException(
          "a part of the gossip message declares a length that exceeds the message size");
    }
    byte[] bytes = new byte[(int) length];
    from.get(bytes);
    return bytes;
  }

  private static Exchange exchange(ByteBuffer from) throws MalformedException {
    MsgPack header = MsgPack.read(from);
    long count = header.number("Nodes");
    if (count < 0 || count > PEERS_MAX) {
      throw new MalformedException(
          "the gossip message declares an invalid member list of " + count + " members");
    }
    List<Peer> peers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      MsgPack peer = MsgPack.read(from);
      int state = (int) peer.number("State");
      if (state < 0 || state >= State.values().length) {
        throw new MalformedException("the gossip message has an unknown member state: " + state);
      }
      MemberAddress.read(peer.bytes("Addr"), peer.number("Port"))
          .ifPresent(address ->
              peers.add(
                  new Peer(
                      peer.text("Name"),
                      address,
                      peer.number("Incarnation"),
                      State.values()[state])));
    }
    ByteString state = ByteString.copyFrom(bytes(from, header.number("UserStateLen")));
    return new Exchange(header.flag("Join"), peers, state);
  }

  static byte[] write(Message message) {
    return switch (message) {
      case Ping ping ->
          typed(
              PING,
              source(
                  new MsgPack.Writer()
                      .message(ping.replyTo().isPresent() ? 5 : 2)
                      .with("Node", ping.node())
                      .with("SeqNo", ping.sequence()),
                  ping.replyTo(),
                  ping.from()));
      case IndirectPing ping ->
          typed(
              INDIRECT_PING,
              source(
                      new MsgPack.Writer()
                          .message(ping.replyTo().isPresent() ? 8 : 5)
                          .with("Nack", ping.wantsNack())
                          .with("Node", ping.node())
                          .with("Port", ping.target().port())
                          .with("SeqNo", ping.sequence()),
                      ping.replyTo(),
                      ping.from())
                  .with("Target", ping.target().ipBytes()));
      case Ack ack ->
          typed(
              ACK,
              new MsgPack.Writer().message(2).withNothing("Payload").with("SeqNo", ack.sequence()));
      case Nack nack -> typed(NACK, new MsgPack.Writer().message(1).with("SeqNo", nack.sequence()));
      case Suspect suspect ->
          typed(SUSPECT, suspectOrDead(suspect.from(), suspect.incarnation(), suspect.node()));
      case Dead dead -> typed(DEAD, suspectOrDead(dead.from(), dead.incarnation(), dead.node()));
      case Alive alive ->
          typed(
              ALIVE,
              new MsgPack.Writer()
                  .message(6)
                  .with("Addr", alive.address().ipBytes())
                  .with("Incarnation", alive.incarnation())
                  .with("Meta", "")
                  .with("Node", alive.node())
                  .with("Port", alive.address().port())
                  .with("Vsn", VERSIONS));
      case User user -> joined(new byte[] {USER}, user.payload().toByteArray());
      case Failure failure ->
          typed(FAILURE, new MsgPack.Writer().message(1).with("Error", failure.text()));
      case Exchange exchange -> write(exchange);
    };
  }

  private static MsgPack.Writer source(
      MsgPack.Writer ping, Optional<MemberAddress> replyTo, String from) {
    replyTo.ifPresent(address ->
        ping.with("SourceAddr", address.ipBytes())
            .with("SourceNode", from)
            .with("SourcePort", address.port()));
    return ping;
  }

  private static MsgPack.Writer suspectOrDead(String from, long incarnation, String node) {
    return new MsgPack.Writer()
        .message(3)
        .with("From", from)
        .with("Incarnation", incarnation)
        .with("Node", node);
  }

  private static byte[] write(Exchange exchange) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(EXCHANGE);
    out.writeBytes(
        new MsgPack.Writer()
            .message(3)
            .with("Join", exchange.joins())
            .with("Nodes", exchange.peers().size())
            .with("UserStateLen", exchange.state().size())
            .done());
    for (Peer peer : exchange.peers()) {
      out.writeBytes(
          new MsgPack.Writer()
              .message(7)
              .with("Addr", peer.address().ipBytes())
              .with("Incarnation", peer.incarnation())
              .with("Meta", "")
              .with("Name", peer.name())
              .with("Port", peer.address().port())
              .with("State", peer.state().ordinal())
              .with("Vsn", VERSIONS)
              .done());
    }
    out.writeBytes(exchange.state().toByteArray());
    return out.toByteArray();
  }

  public static byte[] writeStream(Message message) {
    return message instanceof User user
        ? joined(
            typed(USER, new MsgPack.Writer().message(1).with("UserMsgLen", user.payload().size())),
            user.payload().toByteArray())
        : write(message);
  }

  /** Combines up to 255 encoded messages into one datagram. */
  static byte[] compound(List<byte[]> parts) {
    if (parts.size() == 1) {
      return parts.getFirst();
    }
    if (parts.size() > PARTS_MAX) {
      throw new IllegalArgumentException("too many parts: " + parts.size());
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(COMPOUND);
    out.write(parts.size());
    for (byte[] part : parts) {
      out.write(part.length >>> Byte.SIZE);
      out.write(part.length);
    }
    parts.forEach(out::writeBytes);
    return out.toByteArray();
  }

  private static byte[] typed(int type, MsgPack.Writer body) {
    return joined(new byte[] {(byte) type}, body.done());
  }

  private static byte[] joined(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }
}
