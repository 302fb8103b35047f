package dev.swarm.worker.agent.logs;

import com.google.protobuf.CodedOutputStream;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.LoggedTask;
import docker.swarmkit.v1.LogMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Cuts a task's lines into segments, and adds them to the archive. A segment is a gzip stream of
 * length-prefixed messages: a {@link LoggedTask}, and then the lines.
 */
final class LogSegmentWriter {
  static final int SEGMENT_BYTES = 1 << 20;
  private static final int SEGMENT_BYTES_MAX = 4 * SEGMENT_BYTES;

  private final LogArchive archive;
  private final String serviceId;
  private final LoggedTask task;
  private final ByteArrayOutputStream plain = new ByteArrayOutputStream();
  private final CodedOutputStream out = CodedOutputStream.newInstance(plain);
  private int bytes;
  private Instant oldest = Instant.MAX;
  private Instant newest = Instant.MIN;

  LogSegmentWriter(LogArchive archive, String serviceId, LoggedTask task) {
    this.archive = archive;
    this.serviceId = serviceId;
    this.task = task;
  }

  void add(LogMessage line) throws IOException {
    Instant time = Durations.toJava(line.getTimestamp());
    // An interrupted copy resumes after the newest time, so lines of one time stay together.
    if (bytes >= (time.isAfter(newest) ? SEGMENT_BYTES : SEGMENT_BYTES_MAX)) {
      flush();
    }
    if (bytes == 0) {
      out.writeMessageNoTag(task);
    }
    out.writeMessageNoTag(line);
    bytes += CodedOutputStream.computeMessageSizeNoTag(line);
    oldest = time.isBefore(oldest) ? time : oldest;
    newest = time.isAfter(newest) ? time : newest;
  }

  /** Ends the current segment. */
  void flush() throws IOException {
    if (bytes == 0) {
      return;
    }
    out.flush();
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream gzip = new FastGzip(compressed)) {
      plain.writeTo(gzip);
    }
    archive.add(serviceId, task.getId(), oldest, newest, compressed.toByteArray());
    plain.reset();
    bytes = 0;
    oldest = Instant.MAX;
  }

  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, 8192);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
