package dev.swarm.cli.client.command.image;

import dev.swarm.core.api.Clock;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.Deflater;

/**
 * A layer as zlib data, compressed only as far as that speeds up its upload. Archives and media are
 * not compressed again, and a slow link gets a higher level.
 */
final class CompressedLayer extends InputStream {
  private static final int BLOCK_BYTES = 256 << 10;
  private static final int SAMPLES_PER_BLOCK = 4;
  private static final int SAMPLE_BYTES = 2 << 10;

  private final InputStream source;
  private final byte[] block = new byte[BLOCK_BYTES];
  private final Deflater deflater = new Deflater();
  private final Deflater sampler = new Deflater(Deflater.BEST_SPEED);
  private final Clock clock;
  private final long startNanos;
  private long compressingNanos;
  private int unreadBytes;

  CompressedLayer(InputStream source, Clock clock) {
    this.source = source;
    this.clock = clock;
    startNanos = clock.nanoTime();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    int count = 0;
    while (count == 0 && length > 0) {
      if (deflater.finished()) {
        return -1;
      }
      long start = clock.nanoTime();
      count = deflater.deflate(into, offset, length);
      compressingNanos += clock.nanoTime() - start;
      if (count == 0 && deflater.needsInput()) {
        supply();
      }
    }
    return count;
  }

  /** Takes two calls for each block, because zlib applies a new level only after pending input. */
  private void supply() throws IOException {
    if (unreadBytes > 0) {
      deflater.setInput(block, 0, unreadBytes);
      unreadBytes = 0;
      return;
    }
    unreadBytes = source.readNBytes(block, 0, block.length);
    if (unreadBytes == 0) {
      deflater.finish();
    } else {
      deflater.setLevel(level(unreadBytes));
    }
  }

  private int level(int size) {
    if (size == block.length && !isCompressible()) {
      return Deflater.NO_COMPRESSION;
    }
    boolean waitsForLink = 2 * compressingNanos < clock.nanoTime() - startNanos;
    return waitsForLink ? Deflater.DEFAULT_COMPRESSION : Deflater.BEST_SPEED;
  }

  private boolean isCompressible() {
    byte[] smaller = new byte[SAMPLE_BYTES * 19 / 20];
    for (int offset = 0; offset < block.length; offset += block.length / SAMPLES_PER_BLOCK) {
      sampler.reset();
      sampler.setInput(block, offset, SAMPLE_BYTES);
      sampler.finish();
      if (sampler.deflate(smaller) < smaller.length) {
        return true;
      }
    }
    return false;
  }

  /** Leaves the source open. */
  @Override
  public void close() {
    deflater.close();
    sampler.close();
  }
}
