package dev.swarm.worker.driver.process;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Collection;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The timestamped log of a task that runs as a plain process. A wrapper script writes raw output to
 * size-limited files, even while the daemon is down. {@link #pump} moves complete lines from them
 * into two rotating log files, each half the size limit. One thread pumps at a time.
 */
final class ProcessLog {
  static final int LINE_BYTES_MAX = 16 << 10;
  // Per stream and pump: timestamps inflate short lines, and one task must not starve the others.
  private static final int RECORD_BYTES_MAX = 1 << 20;
  private static final FileAttribute<?> OWNER =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private final Path directory;
  private final long generationBytesMax;
  private final Supplier<Instant> now;
  private final LineSplitter out;
  private final LineSplitter err;

  /** The number of the newest file. Guarded by this. */
  private long generation = 1;

  /** An open log file, which stays readable after it was rotated or deleted. */
  record Generation(long number, InputStream in) {}

  ProcessLog(TaskDirectory task, long bytesMax, Supplier<Instant> now) {
    this.directory = task.path();
    this.generationBytesMax = bytesMax / 2;
    this.now = now;
    this.out = new LineSplitter(new OutputSegmentReader(task, false), 'o');
    this.err = new LineSplitter(new OutputSegmentReader(task, true), 'e');
  }

  Path newest() {
    return directory.resolve("log");
  }

  Path older() {
    return directory.resolve("log.1");
  }

  /**
   * Moves a batch of the task's raw output into its timestamped log. Returns whether there may be
   * more.
   */
  synchronized boolean pump() throws IOException {
    boolean more = out.pump();
    return err.pump() || more;
  }

  /** Moves all remaining output into the log, including an unterminated last line. */
  synchronized void finish() throws IOException {
    while (pump()) {
      // Keep pumping until the output is drained.
    }
    out.finish();
    err.finish();
  }

  /** The second rotation drops the first file. Those of an earlier daemon are not counted. */
  synchronized boolean mayHaveDroppedLines() {
    return generation != 2 && Files.exists(older());
  }

  /** Opens the files that are newer than file {@code number}, oldest first. */
  synchronized void openAfter(long number, Collection<Generation> opened) throws IOException {
    for (long next = Math.max(number + 1, generation - 1); next <= generation; next++) {
      try {
        InputStream in = Files.newInputStream(next == generation ? newest() : older());
        opened.add(new Generation(next, new BufferedInputStream(in)));
      } catch (NoSuchFileException e) {
        // The log is empty, or has not been rotated yet.
      }
    }
  }

  private void append(byte[] lines) throws IOException {
    if (lines.length == 0) {
      return;
    }
    if (Files.exists(newest()) && Files.size(newest()) + lines.length > generationBytesMax) {
      Files.move(newest(), older(), StandardCopyOption.REPLACE_EXISTING);
      generation++;
    }
    try (FileChannel log =
        FileChannel.open(
            newest(), Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND), OWNER)) {
      ByteBuffer bytes = ByteBuffer.wrap(lines);
      while (bytes.hasRemaining()) {
        log.write(bytes);
      }
    }
  }

  private final class LineSplitter {
    private final OutputSegmentReader outputSegmentReader;
    private final char letter;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    LineSplitter(OutputSegmentReader outputSegmentReader, char letter) {
      this.outputSegmentReader = outputSegmentReader;
      this.letter = letter;
    }

    private boolean pump() throws IOException {
      byte[] head = (now.get() + " " + letter + " ").getBytes(StandardCharsets.US_ASCII);
      ByteArrayOutputStream records = new ByteArrayOutputStream();
      boolean more = true;
      while (more && records.size() < RECORD_BYTES_MAX) {
        OutputSegmentReader.Chunk chunk = outputSegmentReader.next();
        more = !chunk.isEmpty();
        if (chunk.gap()) {
          line.reset();
          line.writeBytes(
              "(some output is lost: the task wrote faster than the swarm daemon could read, or while the daemon was down)"
                  .getBytes(StandardCharsets.US_ASCII));
          record(records, head);
        }
        split(chunk.bytes().toByteArray(), records, head);
      }
      append(records.toByteArray());
      // After a daemon restart, an incomplete line is read again.
      outputSegmentReader.done(line.size());
      return more;
    }

    private void finish() throws IOException {
      if (line.size() > 0) {
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        record(records, (now.get() + " " + letter + " ").getBytes(StandardCharsets.US_ASCII));
        append(records.toByteArray());
        outputSegmentReader.done(0);
      }
    }

    private void split(byte[] bytes, ByteArrayOutputStream records, byte[] head) {
      int begin = 0;
      for (int i = 0; i < bytes.length; i++) {
        boolean end = bytes[i] == '\n';
        if (end || line.size() + i - begin >= LINE_BYTES_MAX) {
          line.write(bytes, begin, i - begin);
          record(records, head);
          begin = end ? i + 1 : i;
        }
      }
      line.write(bytes, begin, bytes.length - begin);
    }

    /** Writes the buffered line as {@code time stream text}. */
    private void record(ByteArrayOutputStream records, byte[] head) {
      records.writeBytes(head);
      records.writeBytes(line.toByteArray());
      records.write('\n');
      line.reset();
    }
  }
}
