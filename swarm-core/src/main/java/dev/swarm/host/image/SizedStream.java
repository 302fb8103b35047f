package dev.swarm.host.image;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/** Reads exactly {@code size} bytes, and reports the count after each hundredth of them. */
final class SizedStream extends InputStream {
  private final InputStream source;
  private final long size;
  private final LongConsumer progress;
  private long done;
  private long reportAt;

  SizedStream(InputStream source, long size, LongConsumer progress) {
    this.source = source;
    this.size = size;
    this.progress = progress;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int start, int length) throws IOException {
    if (done == size) {
      return -1;
    }
    int count = source.read(bytes, start, (int) Math.min(length, size - done));
    if (count < 0) {
      throw new EOFException("the engine sent only a part of a layer: push the image again");
    }
    done += count;
    if (done >= reportAt) {
      reportAt = Math.min(size, done + size / 100);
      progress.accept(done);
    }
    return count;
  }
}
