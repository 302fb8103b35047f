package dev.swarm.cli.connection;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;

/**
 * A connection to the daemon after an HTTP protocol upgrade. One thread may read while others
 * write. Calls block without a timeout.
 */
public final class UpgradedConnection implements Closeable {
  private final Link channel;
  private final InputStream input;

  /**
   * Takes over a blocking channel.
   *
   * @param received the bytes that were already read beyond the response headers
   */
  UpgradedConnection(Link channel, ByteBuffer received) {
    this.channel = channel;
    byte[] first = new byte[received.remaining()];
    received.get(first);
    input =
        new SequenceInputStream(new ByteArrayInputStream(first), Channels.newInputStream(channel));
  }

  public InputStream input() {
    return input;
  }

  /** Writes all of {@code bytes}, without interleaving them with another thread's. */
  public synchronized void write(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      var _ = channel.write(bytes);
    }
  }

  /** Sends {@code in} on another thread, and then ends the daemon's input. */
  public void forward(InputStream in) {
    Relay.inBackground(() -> {
      try {
        in.transferTo(Channels.newOutputStream(channel));
        channel.shutdownOutput();
      } catch (IOException e) {
        // The connection has ended, which the reader notices too.
      }
    });
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
