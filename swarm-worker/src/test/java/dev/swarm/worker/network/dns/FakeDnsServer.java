package dev.swarm.worker.network.dns;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/** A scriptable DNS server on loopback, for UDP and TCP. */
final class FakeDnsServer implements AutoCloseable {
  private static final int BYTES = 4096;

  private final DatagramSocket datagrams;
  private final ServerSocket streams;
  private final Function<byte[], Optional<byte[]>> replies;
  private final Queue<byte[]> received = new ConcurrentLinkedQueue<>();

  /** Starts a server; {@code replies} maps each query to a response, or to empty for none. */
  FakeDnsServer(Function<byte[], Optional<byte[]>> replies) throws IOException {
    this.replies = replies;
    streams = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    datagrams = new DatagramSocket(streams.getLocalPort(), InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::receive);
    Thread.ofVirtual().start(this::accept);
  }

  InetSocketAddress address() {
    return (InetSocketAddress) datagrams.getLocalSocketAddress();
  }

  Queue<byte[]> received() {
    return received;
  }

  private Optional<byte[]> reply(byte[] message) {
    received.add(message);
    return replies.apply(message);
  }

  private void receive() {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[BYTES], BYTES);
        datagrams.receive(packet);
        Optional<byte[]> reply = reply(Arrays.copyOf(packet.getData(), packet.getLength()));
        if (reply.isPresent()) {
          datagrams.send(
              new DatagramPacket(reply.get(), reply.get().length, packet.getSocketAddress()));
        }
      }
    } catch (IOException closed) {
      return;
    }
  }

  private void accept() {
    while (true) {
      try (Socket socket = streams.accept()) {
        Optional<byte[]> reply = reply(DnsTcpFraming.read(socket.getInputStream(), BYTES));
        if (reply.isPresent()) {
          socket.getOutputStream().write(DnsTcpFraming.framed(reply.get()));
        }
      } catch (IOException e) {
        if (streams.isClosed()) {
          return;
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    datagrams.close();
    streams.close();
  }
}
