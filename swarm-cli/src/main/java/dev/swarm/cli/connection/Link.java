package dev.swarm.cli.connection;

import java.io.IOException;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.GatheringByteChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Carries bytes to and from a daemon: over a socket, or through the pipes of a {@link Relay}. It
 * does not block until {@link #block} is called.
 */
final class Link implements ByteChannel {
  private final SelectableChannel source;
  private final SelectableChannel sink;
  private final @Nullable Relay relay;
  private final Selector selector;
  private boolean readsSocket; // on the reading thread

  <
          I extends SelectableChannel & ReadableByteChannel,
          O extends SelectableChannel & GatheringByteChannel>
      Link(I source, O sink, @Nullable Relay relay) throws IOException {
    this.source = source;
    this.sink = sink;
    this.relay = relay;
    source.configureBlocking(false);
    sink.configureBlocking(false);
    selector = Selector.open();
  }

  /** Connects {@code channel}, or closes it. */
  static Link connect(SocketChannel channel, SocketAddress address, Duration timeout)
      throws IOException {
    Link link;
    try {
      link = new Link(channel, channel, null);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    try {
      if (!channel.connect(address)) {
        link.await(SelectionKey.OP_CONNECT, timeout);
        channel.finishConnect();
      }
      return link;
    } catch (IOException | RuntimeException e) {
      link.close();
      throw e;
    }
  }

  /**
   * Waits until one of the {@link SelectionKey} operations is possible.
   *
   * @return whether reading is possible
   */
  boolean await(int operations, Duration timeout) throws IOException {
    try {
      SelectionKey reading = source.register(selector, operations & source.validOps());
      sink.register(selector, operations & sink.validOps());
      if (selector.select(timeout.toMillis()) == 0) {
        throw new SocketTimeoutException(
            "the daemon did not answer within " + timeout.toSeconds() + " seconds");
      }
      boolean readable = selector.selectedKeys().contains(reading) && reading.isReadable();
      selector.selectedKeys().clear();
      return readable;
    } catch (ClosedSelectorException | CancelledKeyException e) {
      // Another thread ends a stream by closing it.
      throw new IOException("the connection to the daemon was closed", e);
    }
  }

  /** Makes reads and writes block. {@link #await} must not be called again. */
  void block() throws IOException {
    selector.close();
    source.configureBlocking(true);
    sink.configureBlocking(true);
    if (relay != null) {
      relay.bypassPipe();
    }
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    int count = readsSocket ? -1 : ((ReadableByteChannel) source).read(into);
    if (count >= 0 || relay == null) {
      return count;
    }
    readsSocket = relay.isBypassed();
    if (readsSocket) {
      return relay.readSocket(into);
    }
    relay.throwIfFailed();
    return count;
  }

  @Override
  public int write(ByteBuffer bytes) throws IOException {
    try {
      return ((GatheringByteChannel) sink).write(bytes);
    } catch (IOException e) {
      if (relay != null) {
        relay.throwIfFailed();
      }
      throw e;
    }
  }

  void write(ByteBuffer[] pieces) throws IOException {
    var _ = ((GatheringByteChannel) sink).write(pieces);
  }

  /** Ends the daemon's input. Reading continues. */
  void shutdownOutput() throws IOException {
    if (sink instanceof SocketChannel socket) {
      socket.shutdownOutput();
    } else {
      sink.close();
    }
  }

  @Override
  public boolean isOpen() {
    return source.isOpen();
  }

  @Override
  public void close() throws IOException {
    try (relay;
        source;
        sink) {
      selector.close();
    }
  }
}
