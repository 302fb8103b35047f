package dev.swarm.worker.driver.process;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.swarm.worker.engine.LogGap;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.support.Permits;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Flow;
import java.util.function.BooleanSupplier;

/** Streams a process task's log file to a subscriber, blocking the calling thread. */
final class ProcessLogReader {
  private static final int TAIL_MAX = 100_000;
  private static final long FOLLOW_MILLIS = 100;

  private final ProcessLog log;
  private final LogOptions options;
  private final Flow.Subscriber<LogMessage> subscriber;
  private final Permits permits = new Permits(() -> {});
  private final ArrayDeque<LogMessage> tail = new ArrayDeque<>();

  /** The open files, oldest first. The last one may still grow. */
  private final ArrayDeque<ProcessLog.Generation> files = new ArrayDeque<>();

  /** The beginning of a line that was only partly written at the last read. */
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();

  private final byte[] buffer = new byte[8192];
  private Timestamp newest = Timestamp.getDefaultInstance();
  private String lastTimeText = Instant.EPOCH.toString();
  private Instant lastTime = Instant.EPOCH;

  ProcessLogReader(ProcessLog log, LogOptions options, Flow.Subscriber<LogMessage> subscriber) {
    this.log = log;
    this.options = options;
    this.subscriber = subscriber;
  }

  Flow.Subscription subscription() {
    return permits;
  }

  /** Streams the log. {@code complete} reports whether the task has ended and its log is final. */
  void read(BooleanSupplier complete) throws IOException, InterruptedException {
    try {
      drain(options.tail() >= 0);
      for (LogMessage message : tail) {
        deliver(message);
      }
      while (options.follow() && !permits.isCancelled()) {
        boolean last = complete.getAsBoolean();
        drain(false);
        if (last) {
          break;
        }
        Thread.sleep(FOLLOW_MILLIS);
      }
    } finally {
      for (ProcessLog.Generation file : files) {
        file.in().close();
      }
    }
    if (!permits.isCancelled()) {
      subscriber.onComplete();
    }
  }

  /** Reads to the end of the files that exist now, and keeps the newest one open. */
  private void drain(boolean tailing) throws IOException, InterruptedException {
    log.openAfter(files.isEmpty() ? -1 : files.getLast().number(), files);
    while (files.size() > 1) {
      readLines(files.getFirst().in(), tailing);
      ProcessLog.Generation rotated = files.removeFirst();
      rotated.in().close();
      line.reset();
      if (files.getFirst().number() > rotated.number() + 1) {
        deliver(LogGap.notice(LogGap.OVERTAKEN, newest, options));
      }
    }
    if (!files.isEmpty()) {
      readLines(files.getFirst().in(), tailing);
    }
  }

  private void readLines(InputStream in, boolean tailing) throws IOException, InterruptedException {
    for (int length = in.read(buffer);
        length >= 0 && !permits.isCancelled();
        length = in.read(buffer)) {
      int start = 0;
      for (int i = 0; i < length; i++) {
        if (buffer[i] == '\n') {
          line.write(buffer, start, i + 1 - start);
          start = i + 1;
          endLine(tailing);
        }
      }
      line.write(buffer, start, length - start);
    }
  }

  private void endLine(boolean tailing) throws InterruptedException {
    Optional<LogMessage> message = parse(line.toByteArray());
    line.reset();
    if (message.isPresent()) {
      newest = message.get().getTimestamp();
      if (wanted(message.get())) {
        take(message.get(), tailing);
      }
    }
  }

  private void take(LogMessage message, boolean tailing) throws InterruptedException {
    if (!tailing) {
      deliver(message);
      return;
    }
    tail.add(message);
    if (tail.size() > Math.min(options.tail(), TAIL_MAX)) {
      tail.removeFirst();
    }
  }

  private void deliver(LogMessage message) throws InterruptedException {
    // A cancellation releases only one permit.
    if (!permits.isCancelled() && permits.take()) {
      subscriber.onNext(message);
    }
  }

  private boolean wanted(LogMessage message) {
    boolean stream =
        message.getStream() == LogStream.LOG_STREAM_STDERR ? options.stderr() : options.stdout();
    return stream
        && options
            .since()
            .map(since ->
                !Instant.ofEpochSecond(
                        message.getTimestamp().getSeconds(), message.getTimestamp().getNanos())
                    .isBefore(since))
            .orElse(true);
  }

  private Optional<LogMessage> parse(byte[] record) {
    String text = new String(record, StandardCharsets.ISO_8859_1);
    int space = text.indexOf(' ');
    if (space < 0 || text.length() < space + 4) {
      return Optional.empty();
    }
    try {
      Instant time = parseTime(text.substring(0, space));
      return Optional.of(
          LogMessage.newBuilder()
              .setTimestamp(
                  Timestamp.newBuilder().setSeconds(time.getEpochSecond()).setNanos(time.getNano()))
              .setStream(
                  text.charAt(space + 1) == 'e'
                      ? LogStream.LOG_STREAM_STDERR
                      : LogStream.LOG_STREAM_STDOUT)
              .setData(ByteString.copyFrom(record, space + 3, record.length - space - 3))
              .build());
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /** Parsing takes longer than the rest of a line's work, and many lines have the same time. */
  private Instant parseTime(String text) {
    if (!text.equals(lastTimeText)) {
      lastTime = Instant.parse(text);
      lastTimeText = text;
    }
    return lastTime;
  }
}
