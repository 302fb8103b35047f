package dev.swarm.worker.driver.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * Reads a task's stdout or stderr from the numbered files (segments) that its wrapper script
 * writes, and deletes the files once read. If the reader falls behind, the script deletes the
 * oldest file. Not thread-safe.
 */
final class OutputSegmentReader {
  private static final int PART_BYTES = 64 << 10;
  private static final Chunk NOTHING = new Chunk(ByteString.EMPTY, false);

  private final TaskDirectory directory;
  private final boolean stderr;
  // The read position, and the oldest segment that has not been deleted.
  private long number = -1;
  private long offset;
  private long oldest;
  // The length of the previous segment, for a line that began there.
  private long lengthBefore;
  private String written = "";

  OutputSegmentReader(TaskDirectory directory, boolean stderr) {
    this.directory = directory;
    this.stderr = stderr;
  }

  /** A piece of output; {@code gap} is true if output was lost before it. */
  record Chunk(ByteString bytes, boolean gap) {
    boolean isEmpty() {
      return bytes.isEmpty();
    }
  }

  Chunk next() throws IOException {
    if (number < 0) {
      readMark();
    }
    Chunk chunk = read(false);
    if (!chunk.isEmpty()) {
      return chunk;
    }
    OptionalLong later = later();
    if (later.isEmpty()) {
      return NOTHING;
    }
    // A later segment exists, so this one is complete. It may have grown since the last read.
    Chunk rest = read(false);
    if (!rest.isEmpty()) {
      return rest;
    }
    boolean gap = later.getAsLong() > number + 1 || !Files.exists(file(number));
    lengthBefore = offset;
    number = later.getAsLong();
    offset = 0;
    return read(gap);
  }

  private Chunk read(boolean gap) throws IOException {
    try (RandomAccessFile segment = new RandomAccessFile(file(number).toFile(), "r")) {
      byte[] bytes = new byte[Math.clamp(segment.length() - offset, 0, PART_BYTES)];
      segment.seek(offset);
      segment.readFully(bytes);
      offset += bytes.length;
      return new Chunk(UnsafeByteOperations.unsafeWrap(bytes), gap);
    } catch (FileNotFoundException e) {
      return NOTHING;
    }
  }

  private OptionalLong later() throws IOException {
    if (Files.exists(file(number + 1))) {
      return OptionalLong.of(number + 1);
    }
    if (Files.exists(file(number))) {
      return OptionalLong.empty();
    }
    String prefix = TaskDirectory.segmentPrefix(stderr);
    OptionalLong first = OptionalLong.empty();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(directory.path(), prefix + "[0-9]*")) {
      for (Path each : files) {
        long found = Long.parseLong(each.getFileName().toString().substring(prefix.length()));
        if (found > number && (first.isEmpty() || found < first.getAsLong())) {
          first = OptionalLong.of(found);
        }
      }
    } catch (NoSuchFileException e) {
      return OptionalLong.empty();
    }
    return first;
  }

  private Path file(long segment) {
    return directory.segment(stderr, segment);
  }

  /**
   * Saves the read position and deletes earlier output segment files.
   *
   * @param again how many trailing bytes to reread after a daemon restart
   */
  void done(int again) throws IOException {
    if (number < 0 || !Files.exists(directory.path())) {
      return;
    }
    boolean before = again > offset && number > 0 && Files.exists(file(number - 1));
    long segment = before ? number - 1 : number;
    long position =
        before ? Math.max(0, lengthBefore - (again - offset)) : Math.max(0, offset - again);
    String mark = segment + " " + position;
    if (mark.equals(written)) {
      return;
    }
    Files.writeString(directory.mark(stderr), mark);
    written = mark;
    for (; oldest < segment; oldest++) {
      Files.deleteIfExists(file(oldest));
    }
  }

  private void readMark() throws IOException {
    number = 0;
    offset = 0;
    try {
      String[] mark = Files.readString(directory.mark(stderr)).strip().split(" ", 2);
      if (mark.length == 2) {
        number = Long.parseLong(mark[0]);
        offset = Long.parseLong(mark[1]);
      }
    } catch (NoSuchFileException | NumberFormatException e) {
      // No position was saved, so start at the beginning.
    }
    oldest = number;
  }
}
