package dev.swarm.worker.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

final class TcpAndUdpRelayTest {
  private static final InetAddress IPV4 = InetAddress.ofLiteral("127.0.0.1");
  private static final InetAddress IPV6 = InetAddress.ofLiteral("::1");
  private static final int TIMEOUT_MILLIS = 60_000;

  @BeforeAll
  static void requireIpv6() throws SocketException {
    assumeTrue(NetworkInterface.getByInetAddress(IPV6) != null, "the loopback has no IPv6 address");
  }

  private static TcpRelay relay(ServerSocket listener, ServerSocket server, int connections) {
    TcpRelay relay =
        new TcpRelay(
            listener,
            new InetSocketAddress(IPV4, server.getLocalPort()),
            new Semaphore(connections),
            Thread::startVirtualThread);
    Thread.startVirtualThread(relay::run);
    return relay;
  }

  private static ServerSocket listen(InetAddress address) throws IOException {
    ServerSocket socket = new ServerSocket(0, 8, address);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  private static Socket connect(ServerSocket listener) throws IOException {
    Socket socket = new Socket(listener.getInetAddress(), listener.getLocalPort());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  private static void assertReset(ServerSocket listener) {
    assertThrows(
        SocketException.class,
        () -> {
          try (Socket client = connect(listener)) {
            assertEquals(0, client.getInputStream().read(), "the read must fail");
          }
        });
  }

  @Test
  void halfClosedClientGetsItsReplyAndExcessConnectionsAreReset() throws IOException {
    try (ServerSocket server = listen(IPV4);
        ServerSocket listener = listen(IPV6);
        var _ = relay(listener, server, 1);
        Socket client = connect(listener)) {
      client.getOutputStream().write("request".getBytes(UTF_8));
      client.shutdownOutput();
      try (Socket accepted = server.accept()) {
        accepted.setSoTimeout(TIMEOUT_MILLIS);
        assertEquals("request", new String(accepted.getInputStream().readAllBytes(), UTF_8));
        assertReset(listener);
        accepted.getOutputStream().write("reply".getBytes(UTF_8));
      }
      assertEquals("reply", new String(client.getInputStream().readAllBytes(), UTF_8));
    }
  }

  @Test
  void tcpRelayResetsConnectionsFromIpv4Clients() throws IOException {
    try (ServerSocket server = listen(IPV4);
        ServerSocket listener = listen(IPV4);
        var _ = relay(listener, server, 1)) {
      assertReset(listener);
    }
  }

  @Test
  void eachUdpClientGetsItsOwnRepliesEvenAfterItsSocketWasEvicted() throws IOException {
    try (DatagramSocket server = new DatagramSocket(0, IPV4);
        DatagramChannel listener = DatagramChannel.open().bind(new InetSocketAddress(IPV6, 0));
        UdpRelay relay =
            new UdpRelay(listener, new InetSocketAddress(IPV4, server.getLocalPort()), 1);
        DatagramSocket first = new DatagramSocket(0, IPV6);
        DatagramSocket second = new DatagramSocket(0, IPV6)) {
      Thread.startVirtualThread(relay::run);
      byte number = 0;
      for (DatagramSocket client : new DatagramSocket[] {first, second, first}) {
        number++;
        client.send(new DatagramPacket(new byte[] {number}, 1, listener.getLocalAddress()));
        server.send(receive(server));
        assertEquals(number, receive(client).getData()[0]);
      }
    }
  }

  private static DatagramPacket receive(DatagramSocket socket) throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[1], 1);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.receive(packet);
    return packet;
  }
}
