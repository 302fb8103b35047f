package dev.swarm.cli.daemon.api.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.eclipse.jetty.io.Content;

/**
 * Sends a response body of any size through a buffer of limited size. A body that fits in the
 * buffer is sent in one write, so Jetty sets its Content-Length. Only {@link #finish} completes the
 * response, so that a client cannot mistake a partial body for a whole one.
 */
final class ChunkedResponseStream extends OutputStream {
  /** The buffer is sent once it holds this many bytes. */
  static final int CHUNK_BYTES = 64 << 10;

  private final Content.Sink response;
  private byte[] buffer = new byte[0];
  private int size;

  ChunkedResponseStream(Content.Sink response) {
    this.response = response;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (size >= CHUNK_BYTES) {
      send(false);
    }
    if (size + length > buffer.length) {
      buffer = Arrays.copyOf(buffer, Math.max(size + length, 2 * size));
    }
    System.arraycopy(bytes, offset, buffer, size, length);
    size += length;
  }

  void finish() throws IOException {
    send(true);
  }

  private void send(boolean last) throws IOException {
    Content.Sink.write(response, last, ByteBuffer.wrap(buffer, 0, size));
    size = 0;
  }
}
