package dev.swarm.core.operation.backup;

import dev.swarm.core.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * An input stream that verifies and strips the SHA-256 trailer written by {@link SummedOutput}. On
 * a mismatch it throws {@link DamagedBackupException} instead of reporting the end of the stream.
 */
public final class SummedInput extends InputStream {
  static final int SUM_BYTES = 32;

  private static final int BUFFER_BYTES = 64 << 10;

  private final InputStream in;
  private final MessageDigest digest = Sha256.start();
  // Holds unread data from position to end. The last bytes may be the checksum and are held back.
  private final byte[] buffer = new byte[BUFFER_BYTES + SUM_BYTES];
  private int position;
  private int end;
  private boolean over;

  public SummedInput(InputStream in) {
    this.in = in;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    while (end - position <= SUM_BYTES) {
      if (over) {
        return -1;
      }
      fill();
    }
    int count = Math.min(length, end - position - SUM_BYTES);
    System.arraycopy(buffer, position, into, offset, count);
    digest.update(buffer, position, count);
    position += count;
    return count;
  }

  private void fill() throws IOException {
    System.arraycopy(buffer, position, buffer, 0, end - position);
    end -= position;
    position = 0;
    int count = in.read(buffer, end, buffer.length - end);
    if (count >= 0) {
      end += count;
      return;
    }
    if (end < SUM_BYTES || !Arrays.equals(digest.digest(), Arrays.copyOf(buffer, SUM_BYTES))) {
      throw new DamagedBackupException();
    }
    over = true;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
