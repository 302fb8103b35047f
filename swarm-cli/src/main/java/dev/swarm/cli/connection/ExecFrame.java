package dev.swarm.cli.connection;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * One frame on the upgraded connection of {@code POST /swarm/exec}. The header is that of Docker's
 * multiplexed streams: a type byte, three zeros and a big-endian 32-bit length.
 */
@SuppressWarnings("ArrayRecordComponent")
public record ExecFrame(Type type, byte[] payload) {
  /** The value of the Upgrade header. */
  public static final String PROTOCOL = "swarm-exec";

  public static final int PAYLOAD_BYTES_MAX = 32 << 10;

  private static final int HEADER_BYTES = 8;

  /** The frame types, in the order of their numbers. */
  public enum Type {
    /** Input for the command; an empty frame ends the input. */
    STDIN,
    /** Output; an empty frame is a keepalive. */
    STDOUT,
    STDERR,
    /** Why the session ended before the command exited. */
    ERROR,
    /** The command's exit code, as one integer. */
    EXIT,
    /** The terminal's rows and columns, as two integers. */
    RESIZE,
    /** The server of a forwarded port has ended its output, and may still read. */
    CLOSE_STDOUT
  }

  public static ExecFrame ofIntegers(Type type, int... values) {
    ByteBuffer payload = ByteBuffer.allocate(values.length * Integer.BYTES);
    payload.asIntBuffer().put(values);
    return new ExecFrame(type, payload.array());
  }

  public static ExecFrame error(String message) {
    return new ExecFrame(Type.ERROR, message.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the payload as exactly {@code count} big-endian 32-bit integers. */
  public int[] integers(int count) throws IOException {
    if (payload.length != count * Integer.BYTES) {
      throw new IOException("an exec frame of type " + type + " has the wrong length");
    }
    int[] values = new int[count];
    ByteBuffer.wrap(payload).asIntBuffer().get(values);
    return values;
  }

  public ByteBuffer encoded() {
    return encode(
        type, payload, 0, payload.length, ByteBuffer.allocate(encodedSize(payload.length)));
  }

  public static int encodedSize(int length) {
    return Math.max(1, Math.ceilDiv(length, PAYLOAD_BYTES_MAX)) * HEADER_BYTES + length;
  }

  /**
   * Overwrites {@code frames} with one frame, or with several if the data exceeds {@link
   * #PAYLOAD_BYTES_MAX}.
   */
  public static ByteBuffer encode(
      Type type, byte[] data, int offset, int length, ByteBuffer frames) {
    frames.clear().limit(encodedSize(length));
    for (int done = 0; frames.hasRemaining(); done += PAYLOAD_BYTES_MAX) {
      int size = Math.min(length - done, PAYLOAD_BYTES_MAX);
      frames.putInt(type.ordinal() << 24).putInt(size).put(data, offset + done, size);
    }
    return frames.flip();
  }

  /** Reads the next frame, or returns empty at the end of {@code in}. */
  public static Optional<ExecFrame> read(InputStream in) throws IOException {
    return read(in, new byte[0]);
  }

  /** Like {@link #read(InputStream)}, and reuses {@code spare} for a payload of that length. */
  public static Optional<ExecFrame> read(InputStream in, byte[] spare) throws IOException {
    byte[] header = in.readNBytes(HEADER_BYTES);
    if (header.length == 0) {
      return Optional.empty();
    }
    if (header.length < HEADER_BYTES) {
      throw truncated();
    }
    int type = header[0] & 0xff;
    int length = ByteBuffer.wrap(header).getInt(4);
    if (type >= Type.values().length || length < 0 || length > PAYLOAD_BYTES_MAX) {
      throw new IOException("an exec frame has an unknown type or is longer than 32 KiB");
    }
    byte[] payload = length == spare.length ? spare : new byte[length];
    if (in.readNBytes(payload, 0, length) < length) {
      throw truncated();
    }
    return Optional.of(new ExecFrame(Type.values()[type], payload));
  }

  private static EOFException truncated() {
    return new EOFException("the exec connection ended in the middle of a frame");
  }
}
