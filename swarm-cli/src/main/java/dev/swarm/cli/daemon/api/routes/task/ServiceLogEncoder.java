package dev.swarm.cli.daemon.api.routes.task;

import com.google.protobuf.ByteString;
import dev.swarm.cli.json.ApiTimeFormatter;
import dev.swarm.core.base.docker.LogFrame;
import dev.swarm.core.model.wire.KeptLogs;
import docker.swarmkit.v1.LogAttr;
import docker.swarmkit.v1.LogContext;
import docker.swarmkit.v1.LogMessage;
import java.io.ByteArrayOutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Encodes service log messages in Docker's raw or multiplexed log stream format. */
record ServiceLogEncoder(Style style) implements LogEncoder {
  private static final String CONTEXT = "com.docker.swarm";

  /**
   * The client's log format options. {@code details} prefixes each line with its sorted attributes.
   */
  record Style(boolean multiplexed, boolean timestamps, boolean details) {}

  /** Consecutive lines mostly have the same details. */
  @Override
  public byte[] frames(List<LogMessage> messages) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    LogMessage previous = null;
    byte[] details = {};
    for (LogMessage message : messages) {
      if (style.details()
          && (previous == null
              || !previous.getContext().equals(message.getContext())
              || !previous.getAttrsList().equals(message.getAttrsList()))) {
        details = text(details(message) + " ");
        previous = message;
      }
      out.writeBytes(frame(message, details));
    }
    return out.toByteArray();
  }

  /**
   * Encodes a log message for the client; returns an empty array if it came from neither stdout nor
   * stderr.
   */
  private byte[] frame(LogMessage message, byte[] details) {
    return switch (message.getStream()) {
      case LOG_STREAM_STDOUT -> frame(LogFrame.Stream.OUT, line(message, details));
      case LOG_STREAM_STDERR -> frame(LogFrame.Stream.ERR, line(message, details));
      case LOG_STREAM_UNKNOWN, UNRECOGNIZED -> new byte[0];
    };
  }

  /**
   * Encodes an error that interrupts a log stream. In a multiplexed stream, clients print it and
   * fail; in a raw stream, it is an ordinary line.
   */
  @Override
  public byte[] error(String message) {
    return frame(
        LogFrame.Stream.SYSTEM_ERROR,
        ("Error grabbing logs: " + message + "\n").getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public boolean marksErrors() {
    return style.multiplexed();
  }

  private byte[] frame(LogFrame.Stream stream, byte[] line) {
    return style.multiplexed() ? new LogFrame(stream, line).encoded() : line;
  }

  private byte[] line(LogMessage message, byte[] details) {
    ByteArrayOutputStream out =
        new ByteArrayOutputStream(details.length + message.getData().size());
    if (style.timestamps()) {
      out.writeBytes(text(ApiTimeFormatter.rfc3339Padded(message.getTimestamp()) + " "));
    }
    out.writeBytes(details);
    ByteString data = message.getData();
    out.writeBytes(data.toByteArray());
    return out.toByteArray();
  }

  /**
   * Formats a log message's attributes as {@code key=value} pairs for {@code --details}. The node,
   * service and task IDs override attributes of the same name.
   */
  private static String details(LogMessage message) {
    Map<String, String> attributes = new TreeMap<>();
    for (LogAttr attribute : message.getAttrsList()) {
      attributes.put(attribute.getKey(), attribute.getValue());
    }
    LogContext context = message.getContext();
    attributes.put(CONTEXT + ".node.id", context.getNodeId());
    attributes.put(CONTEXT + ".service.id", context.getServiceId());
    attributes.put(CONTEXT + ".task.id", context.getTaskId());
    if (context.hasSlot()) {
      attributes.put(KeptLogs.SLOT_DETAIL, Long.toString(context.getSlot()));
    }
    return attributes.entrySet().stream()
        .map(e -> escaped(e.getKey()) + "=" + escaped(e.getValue()))
        .collect(Collectors.joining(","));
  }

  private static String escaped(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
