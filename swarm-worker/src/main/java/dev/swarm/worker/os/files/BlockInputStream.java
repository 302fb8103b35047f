package dev.swarm.worker.os.files;

import java.io.IOException;
import java.io.InputStream;

/** An input stream whose subclasses implement only the reading of arrays. */
abstract class BlockInputStream extends InputStream {
  @Override
  public abstract int read(byte[] bytes, int start, int length) throws IOException;

  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }
}
