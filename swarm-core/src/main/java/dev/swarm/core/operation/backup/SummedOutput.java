package dev.swarm.core.operation.backup;

import dev.swarm.core.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;

/** An output stream that appends the SHA-256 of its data on {@link #finish}. */
public final class SummedOutput extends OutputStream {
  private final OutputStream out;
  private final MessageDigest digest = Sha256.start();

  public SummedOutput(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    digest.update(bytes, offset, length);
    out.write(bytes, offset, length);
  }

  @Override
  public void flush() throws IOException {
    out.flush();
  }

  /** Writes the checksum and leaves the underlying stream open. No data may follow. */
  public void finish() throws IOException {
    out.write(digest.digest());
    out.flush();
  }
}
