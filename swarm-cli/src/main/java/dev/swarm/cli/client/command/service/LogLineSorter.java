package dev.swarm.cli.client.command.service;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prints log lines in the order of their timestamps. To limit memory, a large log is sorted in
 * consecutive parts.
 */
final class LogLineSorter implements AutoCloseable {
  private static final int BYTES_PER_LINE = 128;

  private final long bytesMax;
  private final List<Line> lines = new ArrayList<>();
  private long bytes;
  private @Nullable PrintStream last;

  @SuppressWarnings("ArrayRecordComponent")
  private record Line(String timestamp, PrintStream to, byte[] text) {}

  /** Creates a sorter that buffers about {@code bytesMax}; 0 prints each line immediately. */
  LogLineSorter(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Adds a line. Timestamps must be in UTC and of equal length, as the API sends them. */
  void add(String timestamp, PrintStream to, byte[] text) {
    lines.add(new Line(timestamp, to, text));
    bytes += text.length + BYTES_PER_LINE;
    if (bytes > bytesMax) {
      flush();
    }
  }

  private void flush() {
    lines.sort(Comparator.comparing(Line::timestamp));
    for (Line line : lines) {
      if (last != null && !last.equals(line.to())) {
        last.flush(); // keeps the order of the two streams on a terminal
      }
      last = line.to();
      last.writeBytes(line.text());
    }
    lines.clear();
    bytes = 0;
  }

  /** Prints the remaining lines. */
  @Override
  public void close() {
    flush();
    if (last != null) {
      last.flush();
    }
  }
}
