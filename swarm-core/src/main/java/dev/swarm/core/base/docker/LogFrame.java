package dev.swarm.core.base.docker;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * One frame of Docker's multiplexed output stream, usually one line. It is encoded as a stream
 * byte, three zeros, a big-endian 32-bit length and the payload. {@code equals} does not compare
 * the payload's content.
 */
@SuppressWarnings("ArrayRecordComponent")
public record LogFrame(Stream stream, byte[] bytes) {
  /** The default payload limit. Engines split lines at 16 KiB. */
  public static final int BYTES_MAX = 16 * 1024 * 1024;

  private static final int HEADER_BYTES = 8;

  /** The stream that a frame belongs to. */
  public enum Stream {
    IN,
    OUT,
    ERR,
    /** An error message from the sender instead of container output. */
    SYSTEM_ERROR
  }

  public byte[] encoded() {
    return ByteBuffer.allocate(HEADER_BYTES + bytes.length)
        .put((byte) stream.ordinal())
        .put(new byte[3])
        .putInt(bytes.length)
        .put(bytes)
        .array();
  }

  /**
   * Reads the next frame, or returns empty at the end of {@code in}.
   *
   * @param bytesMax the payload limit
   * @throws IOException also if the frame contains the sender's error message
   */
  public static Optional<LogFrame> read(InputStream in, int bytesMax) throws IOException {
    byte[] header = in.readNBytes(HEADER_BYTES);
    if (header.length == 0) {
      return Optional.empty();
    }
    if (header.length < HEADER_BYTES) {
      throw new EOFException("the container log stream ends in the middle of a frame");
    }
    long length = Integer.toUnsignedLong(ByteBuffer.wrap(header).getInt(4));
    if (length > bytesMax || header[0] < 0 || header[0] >= Stream.values().length) {
      throw new IOException("the container log stream is malformed");
    }
    byte[] bytes = new byte[(int) length];
    if (in.readNBytes(bytes, 0, bytes.length) < length) {
      throw new EOFException("the container log stream ends in the middle of a frame");
    }
    Stream stream = Stream.values()[header[0]];
    if (stream == Stream.SYSTEM_ERROR) {
      throw new IOException(new String(bytes, StandardCharsets.UTF_8));
    }
    return Optional.of(new LogFrame(stream, bytes));
  }

  /**
   * Returns whether the next frame belongs to {@code stream}, has 1 to {@code bytesMax} bytes, and
   * can be read without blocking. Consumes nothing.
   *
   * @param in must support {@link InputStream#mark}
   */
  public static boolean hasArrived(InputStream in, Stream stream, int bytesMax) throws IOException {
    int available = in.available() - HEADER_BYTES;
    if (available <= 0) {
      return false;
    }
    in.mark(HEADER_BYTES);
    ByteBuffer header = ByteBuffer.wrap(in.readNBytes(HEADER_BYTES));
    in.reset();
    int length = header.getInt(4);
    return header.get(0) == stream.ordinal()
        && length > 0
        && length <= Math.min(available, bytesMax);
  }
}
