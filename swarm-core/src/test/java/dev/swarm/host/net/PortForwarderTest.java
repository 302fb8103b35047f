package dev.swarm.host.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class PortForwarderTest {
  private final GreetingTunnel tunnel = new GreetingTunnel();
  private final BlockingQueue<IOException> failures = new LinkedBlockingQueue<>();
  @AutoClose private final PortForwarder forwarder;

  PortForwarderTest() throws IOException {
    forwarder = PortForwarder.listen(0, () -> tunnel, failures::add);
  }

  /** Sends one byte, and fails when it is closed. */
  private static final class GreetingTunnel implements Tunnel {
    final CompletableFuture<Void> closed = new CompletableFuture<>();
    volatile boolean inputFinished;

    @Override
    public void send(byte[] bytes, int length) {}

    @Override
    public void finishSending() {
      inputFinished = true;
    }

    @Override
    public void receive(OutputStream out) throws IOException {
      out.write(new byte[] {1});
      closed.join();
      throw new IOException("the tunnel broke");
    }

    @Override
    public void close() {
      closed.complete(null);
    }
  }

  private Socket connect() throws IOException {
    Socket client = new Socket(forwarder.address().getAddress(), forwarder.address().getPort());
    assertEquals(1, client.getInputStream().read());
    return client;
  }

  @Test
  void failedTunnelResetsItsClientAndIsReported() throws Exception {
    try (Socket client = connect()) {
      tunnel.close();

      assertThrows(SocketException.class, client.getInputStream()::read);
      assertEquals("the tunnel broke", failures.take().getMessage());
    }
  }

  @Test
  void clientsResetAbortsTheTunnelInsteadOfEndingItsInput() throws Exception {
    try (Socket client = connect()) {
      client.setSoLinger(true, 0);
    }

    tunnel.closed.get();
    assertFalse(tunnel.inputFinished);
    assertEquals(List.of(), List.copyOf(failures));
  }

  @Test
  void closeEndsTheOpenConnectionsAndTheWait() throws Exception {
    try (Socket client = connect()) {
      forwarder.close();

      assertThrows(SocketException.class, client.getInputStream()::read);
      tunnel.closed.get();
      forwarder.await();
    }
  }

  @Test
  void portThatAnotherServerHasForIpv6IsRejected() throws IOException {
    try (ServerSocket other = listenOnIpv6()) {
      IOException error =
          assertThrows(
              IOException.class,
              () -> PortForwarder.listen(other.getLocalPort(), () -> tunnel, failures::add));

      assertTrue(error.toString().contains("choose another local port"), error::toString);
    }
  }

  private static ServerSocket listenOnIpv6() {
    try {
      return new ServerSocket(0, 1, InetAddress.ofLiteral("::1"));
    } catch (IOException e) {
      return abort("needs IPv6");
    }
  }
}
