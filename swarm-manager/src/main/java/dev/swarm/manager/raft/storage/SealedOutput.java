package dev.swarm.manager.raft.storage;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encrypts a stream in authenticated frames. Each frame is bound to its stream, its position and
 * whether it is the last, so that tampering, reordering and truncation are detected. Call {@link
 * #finish}: {@link #close} alone leaves a stream that cannot be decrypted.
 */
public final class SealedOutput extends OutputStream {
  static final int FRAME_BYTES = 64 << 10;

  private final DataOutputStream out;
  private final Sealer sealer;
  private final byte[] identity;
  private final byte[] frame = new byte[FRAME_BYTES];
  private int filled;
  private long frames;

  /**
   * Encrypts to {@code out}. {@code identity} is AES-GCM associated data; decryption needs the same
   * bytes.
   */
  public SealedOutput(OutputStream out, Sealer sealer, byte[] identity) {
    this.out = new DataOutputStream(out);
    this.sealer = sealer;
    this.identity = identity.clone();
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    int from = offset;
    int left = length;
    while (left > 0) {
      if (filled == FRAME_BYTES) {
        writeFrame(false);
      }
      int count = Math.min(left, FRAME_BYTES - filled);
      System.arraycopy(bytes, from, frame, filled, count);
      filled += count;
      from += count;
      left -= count;
    }
  }

  public void finish() throws IOException {
    writeFrame(true);
    out.flush();
  }

  @Override
  public void close() throws IOException {
    out.close();
  }

  private void writeFrame(boolean last) throws IOException {
    byte[] plain = Arrays.copyOf(frame, filled);
    byte[] encrypted = sealer.seal(plain, context(identity, frames++, last));
    out.writeInt(encrypted.length);
    out.write(encrypted);
    filled = 0;
  }

  static byte[] context(byte[] identity, long frame, boolean last) {
    return ByteBuffer.allocate(identity.length + Long.BYTES + 1)
        .put(identity)
        .putLong(frame)
        .put((byte) (last ? 1 : 0))
        .array();
  }
}
