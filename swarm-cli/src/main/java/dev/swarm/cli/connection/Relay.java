package dev.swarm.cli.connection;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Copies between a blocking socket and two pipes. A {@link Link} can wait for pipes with a timeout,
 * which it cannot do for a TLS socket or for the streams of ssh.
 */
final class Relay implements Closeable {
  /** The time for which a failed write waits for the reader, which knows the cause. */
  private static final Duration EXPLAIN_TIMEOUT = Duration.ofSeconds(5);

  private final Socket transport;
  private final Socket socket;
  private final Pipe received = Pipe.open();
  private final Pipe sent = Pipe.open();
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile @Nullable IOException failure;
  private volatile boolean bypassWanted;
  private volatile boolean bypassed;

  private Relay(Socket transport, Socket socket) throws IOException {
    this.transport = transport;
    this.socket = socket;
  }

  /**
   * Returns a link to {@code socket}.
   *
   * @param transport the socket below TLS, or {@code socket} itself; closing it never blocks
   */
  static Link start(Socket transport, Socket socket) throws IOException {
    Relay relay = new Relay(transport, socket);
    Link link = new Link(relay.received.source(), relay.sent.sink(), relay);
    inBackground(relay::receive);
    return link;
  }

  static Thread inBackground(Runnable work) {
    return Thread.ofPlatform().daemon().name("relay").start(work);
  }

  private void receive() {
    try (OutputStream to = Channels.newOutputStream(received.sink())) {
      try {
        if (socket instanceof SSLSocket tls) {
          tls.startHandshake();
        }
        inBackground(this::send);
        bypassed = !copy(socket.getInputStream(), to, () -> bypassWanted);
      } catch (IOException e) {
        failure = e;
      } finally {
        ended.countDown();
      }
    } catch (IOException e) {
      // The link was closed.
    }
  }

  private void send() {
    try (InputStream from = Channels.newInputStream(sent.source())) {
      var _ = copy(from, socket.getOutputStream(), () -> false);
      socket.shutdownOutput();
    } catch (IOException e) {
      // The link's next write fails, and the reader reports why.
    }
  }

  /**
   * With the 16 KiB of {@code transferTo}, each write to TLS would add a tiny record, and each
   * block from ssh would wake the reader several times.
   *
   * @return false if {@code stop} ended the copy before the end of the input
   */
  private static boolean copy(InputStream from, OutputStream to, BooleanSupplier stop)
      throws IOException {
    byte[] buffer = new byte[256 << 10];
    for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
      to.write(buffer, 0, count);
      if (stop.getAsBoolean()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Ends the receiving pipe after its next data, for a reader that needs no timeouts any more. The
   * pipe costs a third of a client's CPU time in a bulk transfer.
   */
  void bypassPipe() {
    bypassWanted = true;
  }

  /** Whether the data continues in {@link #readSocket} after the end of the receiving pipe. */
  boolean isBypassed() {
    return bypassed;
  }

  /** Blocks until it has read into {@code into}, which must have an array. */
  int readSocket(ByteBuffer into) throws IOException {
    try {
      int offset = into.arrayOffset() + into.position();
      int count = socket.getInputStream().read(into.array(), offset, into.remaining());
      into.position(into.position() + Math.max(0, count));
      return count;
    } catch (IOException e) {
      throw new IOException(ClientTls.explain(e), e);
    }
  }

  /** Throws the error that ended the connection, if there was one. */
  void throwIfFailed() throws IOException {
    try {
      var _ = ended.await(EXPLAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    IOException cause = failure;
    if (cause != null) {
      throw new IOException(ClientTls.explain(cause), cause);
    }
  }

  @Override
  public void close() throws IOException {
    try (transport) {
      sent.source().close();
    }
  }
}
