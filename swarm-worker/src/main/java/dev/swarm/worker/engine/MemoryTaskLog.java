package dev.swarm.worker.engine;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Clock;
import dev.swarm.core.model.spec.Durations;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;

/**
 * Buffers one task's most recent log lines in memory. A slow reader gets a notice in place of
 * evicted lines.
 */
final class MemoryTaskLog {
  static final int LINES_MAX = 1000;
  private static final int LINE_CHARS_MAX = 16_384;

  private final Clock clock;

  // Guarded by this. Line n is at index n % LINES_MAX.
  private final List<LogMessage> lines = new ArrayList<>();
  private final List<Reader> readers = new CopyOnWriteArrayList<>();
  private long count;
  private boolean ended;

  MemoryTaskLog(Clock clock) {
    this.clock = clock;
  }

  void append(String line) {
    append(LogStream.LOG_STREAM_STDOUT, line);
  }

  /**
   * Adds a stack trace to the error stream. A long one is cut, so that its start is not evicted.
   */
  void append(Throwable failure) {
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    trace
        .toString()
        .lines()
        .limit(LINES_MAX / 2)
        .forEach(line -> append(LogStream.LOG_STREAM_STDERR, line));
  }

  private synchronized void append(LogStream stream, String line) {
    LogMessage message =
        LogMessage.newBuilder()
            .setTimestamp(Durations.toWire(clock.now()))
            .setStream(stream)
            .setData(
                ByteString.copyFromUtf8(
                    line.substring(0, Math.min(line.length(), LINE_CHARS_MAX)) + "\n"))
            .build();
    if (lines.size() < LINES_MAX) {
      lines.add(message);
    } else {
      lines.set((int) (count % LINES_MAX), message);
    }
    count++;
    readers.forEach(Reader::deliver);
  }

  synchronized void end() {
    ended = true;
    readers.forEach(Reader::deliver);
  }

  synchronized void subscribe(LogOptions options, Flow.Subscriber<LogMessage> subscriber) {
    Reader reader = new Reader(options, subscriber);
    readers.add(reader);
    subscriber.onSubscribe(reader);
    reader.deliver();
  }

  private long oldest() {
    return count - lines.size();
  }

  private LogMessage line(long number) {
    return lines.get((int) (number % LINES_MAX));
  }

  private final class Reader implements Flow.Subscription {
    private final LogOptions options;
    private final Flow.Subscriber<LogMessage> subscriber;
    private final long limit;
    private long next;
    private long demand;
    private boolean delivering;

    Reader(LogOptions options, Flow.Subscriber<LogMessage> subscriber) {
      this.options = options;
      this.subscriber = subscriber;
      this.limit = options.follow() ? Long.MAX_VALUE : count;
      this.next = Math.max(oldest(), options.tail() < 0 ? 0 : count - options.tail());
    }

    @Override
    public void request(long n) {
      synchronized (MemoryTaskLog.this) {
        demand = n > Long.MAX_VALUE - demand ? Long.MAX_VALUE : demand + n;
        deliver();
      }
    }

    @Override
    public void cancel() {
      readers.remove(this);
    }

    void deliver() {
      if (delivering) {
        return; // called from onNext; the loop below sees the new demand
      }
      delivering = true;
      while (next < Math.min(count, limit) && demand > 0 && readers.contains(this)) {
        LogMessage line = take();
        Instant time = Durations.toJava(line.getTimestamp());
        boolean wanted =
            line.getStream() == LogStream.LOG_STREAM_STDERR ? options.stderr() : options.stdout();
        if (wanted && options.since().filter(time::isBefore).isEmpty()) {
          demand--;
          subscriber.onNext(line);
        }
      }
      delivering = false;
      if ((next >= limit || (ended && next >= count)) && readers.remove(this)) {
        subscriber.onComplete();
      }
    }

    private LogMessage take() {
      if (next >= oldest()) {
        return line(next++);
      }
      next = oldest();
      return LogGap.notice(LogGap.OVERTAKEN, line(next).getTimestamp(), options);
    }
  }
}
