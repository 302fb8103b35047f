package dev.swarm.cli.e2e.lab;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A program that forwards TCP connections from a loopback port with a fixed delay. Unlike {@link
 * FrameDelayer}, it costs little CPU time and does not limit the throughput. Arguments: the port,
 * the server's address and port, and the round-trip time in milliseconds.
 */
public final class DelayingRelay {
  private static final int PIECE_BYTES_MAX = 256 << 10;

  private DelayingRelay() {}

  /** Data and the {@link System#nanoTime} of its delivery. An empty piece ends the stream. */
  private record Piece(ByteBuffer data, long due) {}

  @SuppressWarnings("SystemOut")
  public static void main(String[] arguments) throws IOException {
    InetSocketAddress server = new InetSocketAddress(arguments[1], Integer.parseInt(arguments[2]));
    Duration roundTrip = Duration.ofMillis(Long.parseLong(arguments[3]));
    try (ServerSocketChannel listener = ServerSocketChannel.open()) {
      listener.bind(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])));
      System.out.println("listening");
      while (true) {
        SocketChannel client = listener.accept();
        System.out.println("connected");
        Thread.ofPlatform().start(() -> relay(client, server, roundTrip));
      }
    }
  }

  private static void relay(SocketChannel client, InetSocketAddress address, Duration roundTrip) {
    Duration delay = roundTrip.dividedBy(2);
    try (client;
        SocketChannel server = SocketChannel.open()) {
      Thread.sleep(roundTrip); // TCP's handshake
      server.connect(address);
      Thread requests = forward(client, server, delay);
      forward(server, client, delay).join();
      requests.join();
    } catch (IOException | InterruptedException e) {
      // The client sees a closed connection.
    }
  }

  /** Returns a thread that ends after the last delivery. */
  private static Thread forward(SocketChannel from, SocketChannel to, Duration delay)
      throws IOException {
    to.setOption(StandardSocketOptions.TCP_NODELAY, true);
    BlockingQueue<Piece> inFlight = new LinkedBlockingQueue<>();
    Thread.ofPlatform().start(() -> receive(from, inFlight, delay.toNanos()));
    return Thread.ofPlatform().start(() -> deliver(inFlight, to));
  }

  private static void receive(SocketChannel from, BlockingQueue<Piece> inFlight, long delayNanos) {
    ByteBuffer buffer = ByteBuffer.allocateDirect(PIECE_BYTES_MAX);
    try {
      while (from.read(buffer.clear()) > 0) {
        ByteBuffer data = ByteBuffer.allocate(buffer.position()).put(buffer.flip()).flip();
        inFlight.add(new Piece(data, System.nanoTime() + delayNanos));
      }
    } catch (IOException e) {
      // A reset is forwarded as the end of the stream.
    }
    inFlight.add(new Piece(ByteBuffer.allocate(0), System.nanoTime() + delayNanos));
  }

  private static void deliver(BlockingQueue<Piece> inFlight, SocketChannel to) {
    try {
      while (true) {
        Piece piece = inFlight.take();
        Thread.sleep(Duration.ofNanos(piece.due() - System.nanoTime()));
        if (!piece.data().hasRemaining()) {
          to.shutdownOutput();
          return;
        }
        to.write(piece.data());
      }
    } catch (IOException | InterruptedException e) {
      // The receiver has gone, which also ends the other direction.
    }
  }
}
