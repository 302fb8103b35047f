package dev.swarm.worker.os.files;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * The wire format of a pass: the version, whether the pass is the last, and operations that turn
 * the previous {@link Manifest} into the next one. The bytes travel in frames that start with their
 * length, and an empty frame ends the pass, so the receiver can buffer without reading too far.
 */
final class PassFormat {
  static final int VERSION = 1;

  /** Keeps records of the previous manifest. Followed by their number. */
  static final int KEEP = 1;

  /** Removes the current record's block, or its entry with everything below it. */
  static final int REMOVE = 2;

  /** Adds an entry. Followed by its length and encoding. */
  static final int CREATE = 3;

  /** Like CREATE, but replaces the current record, and keeps the file's or directory's content. */
  static final int UPDATE = 4;

  /** Adds a block to the latest entry. Followed by its offset, length and data. */
  static final int WRITE = 5;

  /** Like WRITE, but replaces the current record, which has the same range. */
  static final int OVERWRITE = 6;

  /** Ends the pass. Followed by the digest of the new manifest. */
  static final int END = 7;

  /**
   * Like KEEP, for one file's blocks in the last pass, in constant time. Only a receiver that has
   * described its directory knows this operation.
   */
  static final int SKIP = 8;

  /**
   * Starts a receiver's {@linkplain TreeReceiver#describe description} of its directory. Followed
   * by the key for the block hashes.
   */
  static final int HASH_KEY = -1;

  private PassFormat() {}

  /** Closing the result ends the pass and leaves {@code out} open. */
  static DataOutputStream output(OutputStream out) {
    OutputStream frames =
        new OutputStream() {
          @Override
          public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int start, int length) throws IOException {
            if (length > 0) {
              out.write(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
              out.write(bytes, start, length);
            }
          }

          @Override
          public void flush() throws IOException {
            out.flush();
          }

          @Override
          public void close() throws IOException {
            out.write(new byte[Integer.BYTES]);
            out.flush();
          }
        };
    return new DataOutputStream(new BufferedOutputStream(frames, 128 << 10));
  }

  /** Returns a stream of one pass's bytes, which ends at the pass's empty frame. */
  static DataInputStream input(InputStream in) {
    DataInputStream source = new DataInputStream(in);
    InputStream frames =
        new BlockInputStream() {
          private long remaining;
          private boolean ended;

          @Override
          public int read(byte[] bytes, int start, int length) throws IOException {
            if (remaining == 0 && !ended) {
              remaining = Integer.toUnsignedLong(source.readInt());
              ended = remaining == 0;
            }
            if (ended) {
              return -1;
            }
            int count = source.read(bytes, start, (int) Math.min(length, remaining));
            if (count < 0) {
              throw new EOFException();
            }
            remaining -= count;
            return count;
          }
        };
    return new DataInputStream(new BufferedInputStream(frames, 128 << 10));
  }
}
