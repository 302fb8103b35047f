package dev.swarm.worker.network.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.swarm.core.network.gossip.Keyring;
import dev.swarm.core.network.gossip.MalformedException;
import dev.swarm.core.network.gossip.MemberAddress;
import dev.swarm.core.network.gossip.Message;
import dev.swarm.core.network.gossip.Message.Ack;
import dev.swarm.core.network.gossip.Message.Exchange;
import dev.swarm.core.network.gossip.Message.Ping;
import dev.swarm.core.network.gossip.MessageCodec;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.testing.FreePorts;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

class GossipTransportTest {
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final Keyring KEYS =
      new Keyring(List.of(ByteString.copyFromUtf8("sixteen bytes...")));
  private static final Exchange STATE = new Exchange(true, List.of(), ByteString.EMPTY);

  private final ThreadEventLoop loop = new ThreadEventLoop("test", error -> {});
  private final ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();
  private final InetAddress host = InetAddress.ofLiteral("127.0.0.1");
  private final MemberAddress address;
  private final GossipTransport port;

  GossipTransportTest() throws IOException {
    address = new MemberAddress(Ipv4.of("127.0.0.1"), FreePorts.port());
    port = open();
  }

  private GossipTransport open() throws IOException {
    return new GossipTransport(
        "me",
        address,
        () -> KEYS,
        () -> new byte[Keyring.NONCE_BYTES],
        new Inbox(),
        workers,
        loop,
        workers);
  }

  private static final class Inbox implements GossipTransport.Inbox {
    @Override
    public void received(Message message, MemberAddress from) {}

    @Override
    public Optional<Message> asked(Message message, MemberAddress from) {
      return Optional.of(message);
    }

    @Override
    public void answered(Message message, MemberAddress from) {}
  }

  @AfterEach
  void close() {
    port.close();
    loop.close();
    workers.shutdownNow();
  }

  private static byte[] encrypted(Message message) {
    return KEYS.seal(MessageCodec.writeStream(message), new byte[Keyring.NONCE_BYTES]);
  }

  @Test
  void onlyAPingForThisMemberIsAcknowledged() throws IOException, MalformedException {
    try (DatagramSocket socket = new DatagramSocket(0, host)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      for (byte[] words :
          List.of(
              "noise".getBytes(StandardCharsets.US_ASCII),
              encrypted(new Ping(1, "who was here before", Optional.empty(), "you")),
              encrypted(new Ping(2, "me", Optional.empty(), "you")))) {
        socket.send(new DatagramPacket(words, words.length, host, address.port()));
      }
      DatagramPacket answer = new DatagramPacket(new byte[1500], 1500);
      socket.receive(answer);
      byte[] plain = KEYS.open(Arrays.copyOf(answer.getData(), answer.getLength()));
      assertEquals(List.of(new Ack(2)), MessageCodec.datagram(plain));
    }
  }

  @Test
  void tcpRequestIsAnsweredAndGarbageClosesTheConnection() throws IOException, MalformedException {
    GossipStreamCodec gossipStreamCodec =
        new GossipStreamCodec(() -> new byte[Keyring.NONCE_BYTES]);
    try (Socket socket = new Socket(host, address.port())) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      gossipStreamCodec.write(socket.getOutputStream(), STATE, KEYS);
      assertEquals(Optional.of(STATE), gossipStreamCodec.read(socket.getInputStream(), KEYS));
    }
    try (Socket socket = new Socket(host, address.port())) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write(new byte[Keyring.STREAM_HEAD_BYTES]);
      assertEquals(-1, socket.getInputStream().read());
    }
  }

  @Test
  void bindingAPortInUseFails() {
    assertThrows(IOException.class, this::open);
  }

  @RepeatedTest(100)
  void portCanBeReboundImmediatelyAfterClose() throws IOException {
    port.close();
    open().close();
  }
}
