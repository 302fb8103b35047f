package dev.swarm.host.tar;

import java.io.IOException;
import java.util.Arrays;

/** The ranges of a file that hold data. A tar archive lists all of them before the data. */
public final class Extents {
  /** Limits the list to 8 MiB. */
  public static final int COUNT_MAX = 1 << 19;

  private long[] values = new long[2];
  private int count;
  private long end;
  private long bytes;

  public void add(long offset, long length) throws IOException {
    if (offset < end || length < 0 || offset + length < 0) {
      throw TarHeader.malformed("a sparse file has an invalid map");
    }
    if (count == COUNT_MAX) {
      throw TarHeader.malformed(
          "a sparse file has more than "
              + COUNT_MAX
              + " parts; create the archive without --sparse");
    }
    if (2 * count == values.length) {
      values = Arrays.copyOf(values, 2 * values.length);
    }
    values[2 * count] = offset;
    values[2 * count + 1] = length;
    count++;
    end = offset + length;
    bytes += length;
  }

  public int count() {
    return count;
  }

  public long offset(int index) {
    return values[2 * index];
  }

  public long length(int index) {
    return values[2 * index + 1];
  }

  public long bytes() {
    return bytes;
  }
}
