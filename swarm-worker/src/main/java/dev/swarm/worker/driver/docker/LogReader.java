package dev.swarm.worker.driver.docker;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.swarm.core.base.docker.LogFrame;
import dev.swarm.core.base.io.Reason;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.support.Permits;
import docker.swarmkit.v1.LogAttr;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogStream;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads one container's log from the engine and delivers it as messages. Blocks its thread. */
final class LogReader {
  private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);
  private static final int REST_LINES_MAX = 1000;
  private static final int LINE_BYTES_MAX = 1 << 20;
  private static final int FRACTION_START = "2026-01-01T00:00:00.".length();
  private static final int FRACTION_END = FRACTION_START + 9;
  private final EngineApi api;
  private final Flow.Subscriber<LogMessage> subscriber;
  private final Permits permits = new Permits(this::abort);
  private volatile @Nullable EngineConnection response;
  private boolean hasAttributes;
  private String lastTime = "";
  private long lastSecond;
  private Instant newest = Instant.MIN;

  /** Present while the end of the log is read a second time. */
  private Optional<Instant> sentUntil = Optional.empty();

  LogReader(EngineApi api, Flow.Subscriber<LogMessage> subscriber) {
    this.api = api;
    this.subscriber = subscriber;
  }

  Flow.Subscription subscription() {
    return permits;
  }

  /**
   * Streams the container's log. Requests {@code --details} only if the container's log options
   * define any, because not every engine sends them.
   */
  void read(InspectedContainer container, LogOptions options, Instant now) {
    hasAttributes = container.logsAttributes();
    if (options.tail() == 0) {
      newest = now;
    }
    try {
      copy(container, options);
      if (options.follow() && !permits.isCancelled()) {
        copyRest(container, options);
      }
      if (!permits.isCancelled()) {
        subscriber.onComplete();
      }
    } catch (ApiException | IOException e) {
      if (!permits.isCancelled()) {
        subscriber.onError(e);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Engine 20.10 can end a followed log before it has sent the container's last lines. */
  private void copyRest(InspectedContainer container, LogOptions followed)
      throws InterruptedException {
    sentUntil = Optional.of(newest);
    try {
      copy(
          container,
          new LogOptions(
              followed.stdout(), followed.stderr(), false, REST_LINES_MAX, followed.since()));
    } catch (ApiException | IOException e) {
      LOG.debug("cannot read the end of container {}'s log: {}", container.id(), Reason.of(e));
    }
  }

  private void copy(InspectedContainer container, LogOptions options)
      throws IOException, InterruptedException {
    try (EngineConnection open =
        api.stream("GET", path(container.id(), hasAttributes, options), Map.of())) {
      response = open;
      if (permits.isCancelled()) {
        return;
      }
      open.coalesceReads();
      InputStream body = new BufferedInputStream(open.reply().body());
      // With a TTY, the output is one raw stream without frames.
      if (container.hasTty()) {
        readLines(body);
      } else {
        readFrames(body);
      }
    }
  }

  private static String path(String containerId, boolean attributes, LogOptions options) {
    return "/containers/"
        + containerId
        + "/logs?timestamps=1"
        + (attributes ? "&details=1" : "")
        + "&follow="
        + options.follow()
        + "&stdout="
        + options.stdout()
        + "&stderr="
        + options.stderr()
        + "&tail="
        + (options.tail() < 0 ? "all" : Long.toString(options.tail()))
        + options.since().map(LogReader::since).orElse("");
  }

  private static String since(Instant since) {
    return "&since=%d.%09d".formatted(since.getEpochSecond(), since.getNano());
  }

  private void readFrames(InputStream in) throws IOException, InterruptedException {
    for (Optional<LogFrame> frame = LogFrame.read(in, LINE_BYTES_MAX);
        frame.isPresent();
        frame = LogFrame.read(in, LINE_BYTES_MAX)) {
      boolean error = frame.get().stream() == LogFrame.Stream.ERR;
      if (!deliver(
          frame.get().bytes(), error ? LogStream.LOG_STREAM_STDERR : LogStream.LOG_STREAM_STDOUT)) {
        return;
      }
    }
  }

  private void readLines(InputStream in) throws IOException, InterruptedException {
    byte[] line = new byte[LINE_BYTES_MAX];
    int length = 0;
    for (int next = in.read(); next >= 0; next = in.read()) {
      line[length++] = (byte) next;
      if (next == '\n' || length == line.length) {
        if (!deliver(Arrays.copyOf(line, length), LogStream.LOG_STREAM_STDOUT)) {
          return;
        }
        length = 0;
      }
    }
    if (length > 0) {
      deliver(Arrays.copyOf(line, length), LogStream.LOG_STREAM_STDOUT);
    }
  }

  private boolean deliver(byte[] line, LogStream stream) throws InterruptedException {
    int space = indexOfSpace(line);
    Optional<Instant> time =
        space < 0 ? Optional.empty() : parse(new String(line, 0, space, StandardCharsets.US_ASCII));
    if (sentUntil.isPresent() && time.filter(sentUntil.get()::isBefore).isEmpty()) {
      return true;
    }
    if (!permits.take()) {
      return false;
    }
    newest = time.filter(newest::isBefore).orElse(newest);
    LogMessage.Builder message = LogMessage.newBuilder().setStream(stream);
    time.ifPresent(at ->
        message.setTimestamp(
            Timestamp.newBuilder().setSeconds(at.getEpochSecond()).setNanos(at.getNano())));
    int from = time.isEmpty() ? 0 : textFrom(line, space + 1, message);
    subscriber.onNext(message.setData(ByteString.copyFrom(line, from, line.length - from)).build());
    return true;
  }

  private int textFrom(byte[] line, int from, LogMessage.Builder message) {
    return hasAttributes ? details(line, from, message) : from;
  }

  /**
   * Parses the attributes between timestamp and text: comma-separated, URL-encoded {@code
   * key=value} pairs, possibly none, followed by a space.
   *
   * @return the offset of the text
   */
  private static int details(byte[] line, int from, LogMessage.Builder message) {
    int end = from;
    while (end < line.length && line[end] != ' ') {
      end++;
    }
    if (end == line.length) {
      return from;
    }
    String pairs = new String(line, from, end - from, StandardCharsets.US_ASCII);
    List<LogAttr> attributes = new ArrayList<>();
    for (String pair : pairs.isEmpty() ? new String[0] : pairs.split(",", -1)) {
      int equals = pair.indexOf('=');
      if (equals <= 0) {
        return from; // This is log text: the engine sent no attributes.
      }
      attributes.add(
          LogAttr.newBuilder()
              .setKey(unescaped(pair.substring(0, equals)))
              .setValue(unescaped(pair.substring(equals + 1)))
              .build());
    }
    message.addAllAttrs(attributes);
    return end + 1;
  }

  private static String unescaped(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return text; // not valid URL encoding
    }
  }

  private static int indexOfSpace(byte[] line) {
    for (int i = 0; i < Math.min(line.length, 64); i++) {
      if (line[i] == ' ') {
        return i;
      }
    }
    return -1;
  }

  private Optional<Instant> parse(String time) {
    try {
      return Optional.of(parseTime(time));
    } catch (DateTimeParseException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** Parsing takes longer than the rest of a line's work, so lines of one second share it. */
  private Instant parseTime(String time) {
    if (time.length() != FRACTION_END + 1 || time.charAt(FRACTION_END) != 'Z') {
      return Instant.parse(time);
    }
    if (!time.regionMatches(0, lastTime, 0, FRACTION_START)) {
      lastSecond = Instant.parse(time).getEpochSecond();
      lastTime = time;
    }
    return Instant.ofEpochSecond(
        lastSecond, Integer.parseInt(time, FRACTION_START, FRACTION_END, 10));
  }

  private void abort() {
    EngineConnection open = response;
    if (open != null) {
      open.close();
    }
  }
}
