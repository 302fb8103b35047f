package dev.swarm.manager.raft.storage;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * Decrypts a stream that {@link SealedOutput} wrote. Reports the end only after authenticating the
 * last frame.
 */
public final class SealedInput extends InputStream {
  private static final int ENCRYPTED_FRAME_BYTES_MAX =
      SealedOutput.FRAME_BYTES + Sealer.OVERHEAD_BYTES;

  private final DataInputStream in;
  private final Sealer sealer;
  private final byte[] identity;
  private final String what;
  private byte[] frame = new byte[0];
  private int position;
  private long frames;
  private boolean last;

  /**
   * Wraps an encrypted stream. {@code identity} must be the associated data used to encrypt it;
   * {@code what} names the stream in exceptions.
   */
  public SealedInput(InputStream in, Sealer sealer, byte[] identity, String what) {
    this.in = new DataInputStream(in);
    this.sealer = sealer;
    this.identity = identity.clone();
    this.what = what;
  }

  @Override
  public int read() throws IOException {
    return advance() ? frame[position++] & 0xff : -1;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!advance()) {
      return -1;
    }
    int count = Math.min(length, frame.length - position);
    System.arraycopy(frame, position, bytes, offset, count);
    position += count;
    return count;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  private boolean advance() throws IOException {
    while (position == frame.length) {
      if (last) {
        return false;
      }
      readFrame();
    }
    return true;
  }

  private void readFrame() throws IOException {
    byte[] encrypted = readEncrypted();
    // The end of the input marks the last frame, and authentication confirms it.
    last = atEnd();
    frame = sealer.open(encrypted, SealedOutput.context(identity, frames, last), frameName());
    position = 0;
    frames++;
  }

  private byte[] readEncrypted() throws IOException {
    try {
      int length = in.readInt();
      if (length < Sealer.OVERHEAD_BYTES || length > ENCRYPTED_FRAME_BYTES_MAX) {
        throw new UnsealException(what, "encrypted block " + frames + " has an invalid length");
      }
      byte[] encrypted = new byte[length];
      in.readFully(encrypted);
      return encrypted;
    } catch (EOFException e) {
      throw new UnsealException(what, "the data is truncated in encrypted block " + frames);
    }
  }

  private boolean atEnd() throws IOException {
    if (!in.markSupported()) {
      throw new IllegalStateException("the input stream must support mark and reset");
    }
    in.mark(1);
    boolean end = in.read() < 0;
    if (!end) {
      in.reset();
    }
    return end;
  }

  private String frameName() {
    return what + ", frame " + frames;
  }
}
