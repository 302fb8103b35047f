package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.core.network.gossip.Keyring;
import dev.swarm.core.network.gossip.MalformedException;
import dev.swarm.core.network.gossip.Message;
import dev.swarm.core.network.gossip.MessageCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Captures a host's outgoing gossip traffic with tcpdump, then decrypts and decodes it. */
final class GossipCapture {
  private static final int FILE_HEAD = 24;
  private static final int RECORD_HEAD = 16;
  private static final int ETHERNET_HEAD = 14;
  private static final int IP_HEAD = 20;
  private static final int UDP_HEAD = 8;
  private static final int UDP = 17;
  private static final int KEY_BYTES = 16;

  private final Path file;
  private final Process tcpdump;
  private final List<byte[]> datagrams = new ArrayList<>();

  /** TCP segments, keyed by destination address and both ports, then by sequence number. */
  private final Map<Long, Map<Integer, ByteString>> streams = new HashMap<>();

  GossipCapture(Host host) {
    file = host.disk().resolve("gossip.pcap");
    Path log = host.log("tcpdump");
    String filter = "port 7946 and src host " + host.address();
    tcpdump =
        host.start(
            List.of("tcpdump", "-Z", "root", "-i", "eth0", "-w", file.toString(), filter),
            Map.of(),
            log);
    Poller.await(
        "tcpdump listens", SwarmDriver.LIMIT, () -> Files.readString(log).contains("listening"));
  }

  /**
   * Stops the capture, and asserts that every message decrypts and survives a codec round trip.
   *
   * @param keyFile all gossip keys that were used, concatenated
   * @return the number of messages
   */
  int readAll(Path keyFile) throws IOException, MalformedException {
    tcpdump.children().forEach(ProcessHandle::destroy);
    tcpdump.onExit().join();
    ByteBuffer all = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
    for (int at = FILE_HEAD; at < all.limit(); ) {
      int length = all.getInt(at + 8);
      sort(all.slice(at + RECORD_HEAD + ETHERNET_HEAD, length - ETHERNET_HEAD));
      at += RECORD_HEAD + length;
    }
    List<Message> messages = open(keys(keyFile));
    for (Message message : messages) {
      assertEquals(Optional.of(message), MessageCodec.stream(MessageCodec.writeStream(message)));
    }
    for (Class<?> kind : List.of(Message.Ping.class, Message.Exchange.class, Message.User.class)) {
      assertTrue(messages.stream().anyMatch(kind::isInstance), "no " + kind);
    }
    return messages.size();
  }

  private void sort(ByteBuffer packet) {
    if (packet.get(9) == UDP) {
      datagrams.add(ByteString.copyFrom(packet.position(IP_HEAD + UDP_HEAD)).toByteArray());
      return;
    }
    int tcpHead = 4 * (Byte.toUnsignedInt(packet.get(IP_HEAD + 12)) >> 4);
    if (packet.position(IP_HEAD + tcpHead).hasRemaining()) {
      streams
          .computeIfAbsent(packet.getLong(IP_HEAD - 4), _ -> new LinkedHashMap<>())
          .putIfAbsent(packet.getInt(IP_HEAD + 4), ByteString.copyFrom(packet));
    }
  }

  private List<Message> open(Keyring keys) throws MalformedException {
    List<Message> messages = new ArrayList<>();
    for (byte[] datagram : datagrams) {
      messages.addAll(MessageCodec.datagram(keys.open(datagram)));
    }
    for (Map<Integer, ByteString> segments : streams.values()) {
      ByteString stream = ByteString.copyFrom(segments.values());
      byte[] head = stream.substring(0, Keyring.STREAM_HEAD_BYTES).toByteArray();
      byte[] rest =
          stream.substring(head.length, head.length + Keyring.streamLength(head)).toByteArray();
      messages.add(MessageCodec.stream(keys.openStream(head, rest)).orElseThrow());
    }
    return messages;
  }

  private static Keyring keys(Path file) throws IOException {
    byte[] all = Files.readAllBytes(file);
    return new Keyring(
        IntStream.range(0, all.length / KEY_BYTES)
            .mapToObj(i -> ByteString.copyFrom(all, i * KEY_BYTES, KEY_BYTES))
            .toList());
  }
}
