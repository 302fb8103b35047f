package dev.swarm.manager.rpc.edge;

import io.netty.buffer.ByteBuf;
import java.util.Optional;

/**
 * Counts one connection's HTTP/2 frames and checks them against per-minute limits. Reads only frame
 * types and lengths. Confined to the connection's thread.
 */
final class Http2FrameCounter {
  static final int PREFACE_BYTES = 24;

  private static final long WINDOW_NANOS = 60_000_000_000L;
  private static final int HEADER_BYTES = 9;
  private static final int LENGTH_BYTES = 3;
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RESET = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;

  private final PeerKind.TrafficLimits trafficLimits;
  private long windowNanos;
  private long skip = PREFACE_BYTES;
  private int headerBytes;
  private int length;
  private long bytes;
  private int frames;
  private int calls;
  private int resets;
  private int settings;
  private int pings;

  Http2FrameCounter(PeerKind.TrafficLimits trafficLimits, long nowNanos) {
    this.trafficLimits = trafficLimits;
    windowNanos = nowNanos;
  }

  /**
   * Counts the frames in {@code in} without consuming it.
   *
   * @return the name of the exceeded limit, if any
   */
  Optional<String> read(ByteBuf in, long nowNanos) {
    if (nowNanos - windowNanos >= WINDOW_NANOS) {
      windowNanos = nowNanos;
      bytes = frames = calls = resets = settings = pings = 0;
    }
    bytes += in.readableBytes();
    int at = in.readerIndex();
    while (at < in.writerIndex()) {
      if (skip > 0) {
        int skipped = (int) Math.min(skip, in.writerIndex() - at);
        skip -= skipped;
        at += skipped;
      } else {
        header(in.getUnsignedByte(at++));
      }
    }
    return excess();
  }

  private void header(int octet) {
    if (headerBytes < LENGTH_BYTES) {
      length = length << 8 | octet;
    } else if (headerBytes == LENGTH_BYTES) {
      count(octet);
    }
    if (++headerBytes == HEADER_BYTES) {
      skip = length;
      headerBytes = 0;
      length = 0;
    }
  }

  private void count(int type) {
    if (type != DATA || length == 0) {
      frames++;
    }
    switch (type) {
      case HEADERS -> calls++;
      case RESET -> resets++;
      case SETTINGS -> settings++;
      case PING -> pings++;
      default -> {}
    }
  }

  private Optional<String> excess() {
    if (bytes > trafficLimits.bytes()) {
      return Optional.of("bytes");
    }
    if (calls > trafficLimits.calls()) {
      return Optional.of("calls");
    }
    if (resets > trafficLimits.resets()) {
      return Optional.of("HTTP/2 stream resets");
    }
    if (settings > trafficLimits.settings()) {
      return Optional.of("HTTP/2 SETTINGS frames");
    }
    if (pings > trafficLimits.pings()) {
      return Optional.of("HTTP/2 pings");
    }
    return frames > trafficLimits.frames() ? Optional.of("HTTP/2 frames") : Optional.empty();
  }
}
