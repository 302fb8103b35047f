package dev.swarm.host.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads an HTTP response body of known length. A length of {@link Long#MAX_VALUE} reads until the
 * connection closes.
 */
final class FixedLengthInputStream extends InputStream {
  private final InputStream connection;
  private long left;

  FixedLengthInputStream(InputStream connection, long length) {
    this.connection = connection;
    this.left = length;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (left == 0) {
      return -1;
    }
    if (length == 0) {
      return 0;
    }
    int count = connection.read(into, offset, (int) Math.min(length, left));
    if (count < 0) {
      if (left > Long.MAX_VALUE / 2) {
        left = 0;
        return -1;
      }
      throw new EOFException("the daemon closed the connection in the middle of a reply");
    }
    left -= count;
    return count;
  }

  @Override
  public int available() throws IOException {
    return (int) Math.min(left, connection.available());
  }
}
