package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ObjectNameCache;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.wire.KeptLogs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Prefixes each service log line with the name of the task that wrote it. The task's ID comes from
 * the log details that the daemon sends with the line.
 */
public final class ServiceLogFormatter {
  private static final String NODE = "com.docker.swarm.node.id";
  private static final String SERVICE = "com.docker.swarm.service.id";
  private static final String TASK = "com.docker.swarm.task.id";
  private static final Set<String> ORIGIN = Set.of(NODE, SERVICE, TASK, KeptLogs.SLOT_DETAIL);
  private static final int SHORT_ID = 12;

  private final CommandContext commandContext;
  private final ParsedFlags parsedFlags;
  private final int nameWidth;
  private final int slotDigits;
  private final ObjectNameCache objectNameCache;
  private final Map<String, String> taskPrefixes = new HashMap<>();
  private String lastDetails = "";
  private byte[] prefix = {};

  /** Creates a formatter that pads service names and slot numbers to the given widths. */
  ServiceLogFormatter(
      CommandContext commandContext, ParsedFlags parsedFlags, int nameWidth, int slotDigits) {
    this.nameWidth = nameWidth;
    this.commandContext = commandContext;
    this.parsedFlags = parsedFlags;
    this.slotDigits = slotDigits;
    this.objectNameCache = new ObjectNameCache(commandContext, !parsedFlags.on("no-resolve"));
  }

  /** See {@link ObjectNameCache#useDisplayNames}. */
  void useDisplayNames(Iterable<JsonNode> services) {
    objectNameCache.useDisplayNames(services);
  }

  /** Formats one line from the daemon, including its line terminator. */
  byte[] format(byte[] line) throws IOException {
    int from = parsedFlags.on("timestamps") ? space(line, 0) + 1 : 0;
    int split = space(line, from);
    String text = text(line, from, split);
    if (prefix.length == 0 || !text.equals(lastDetails)) {
      Map<String, String> details = details(text);
      prefix =
          (taskPrefix(details) + "    | " + (parsedFlags.on("details") ? extra(details) : ""))
              .getBytes(StandardCharsets.UTF_8);
      lastDetails = text;
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream(line.length);
    out.write(line, 0, from);
    out.writeBytes(prefix);
    out.write(line, split + 1, line.length - split - 1);
    // Otherwise another task's line would continue a task's last words.
    if (line[line.length - 1] != '\n') {
      out.write('\n');
    }
    return out.toByteArray();
  }

  static int space(byte[] line, int from) throws IOException {
    for (int i = from; i < line.length; i++) {
      if (line[i] == ' ') {
        return i;
      }
    }
    throw new IOException("invalid context in log message: " + text(line, 0, line.length));
  }

  private static String text(byte[] line, int from, int to) {
    return new String(line, from, to - from, StandardCharsets.UTF_8);
  }

  private static Map<String, String> details(String text) {
    Map<String, String> details = new TreeMap<>();
    for (String field : text.split(",", -1)) {
      TextSplitter.Pair pair = TextSplitter.pair(field);
      details.put(decoded(pair.key()), decoded(pair.value()));
    }
    return details;
  }

  private static String decoded(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private String taskPrefix(Map<String, String> details) throws IOException {
    String task = details.getOrDefault(TASK, "");
    if (task.isEmpty()) {
      return noticePrefix(details);
    }
    String known = taskPrefixes.get(task);
    if (known != null) {
      return known;
    }
    String node = objectNameCache.node(details.getOrDefault(NODE, ""));
    String service = objectNameCache.service(details.getOrDefault(SERVICE, ""));
    String keptSlot = details.getOrDefault(KeptLogs.SLOT_DETAIL, "");
    String slot = keptSlot.matches("\\d{1,19}") ? keptSlot : slot(task);
    StringBuilder source = new StringBuilder(Printable.of(service)).append('.').append(slot);
    if (!parsedFlags.on("no-task-ids")) {
      boolean whole = parsedFlags.on("no-trunc") || task.length() <= SHORT_ID;
      source.append('.').append(whole ? task : task.substring(0, SHORT_ID));
    }
    source.append('@').append(Printable.of(node));
    source.repeat(' ', Math.max(0, slotDigits - slot.length()));
    source.repeat(' ', Math.max(0, nameWidth - service.length()));
    taskPrefixes.put(task, source.toString());
    return source.toString();
  }

  /** A notice of missing lines belongs to a service, and mostly to a node. */
  private String noticePrefix(Map<String, String> details) {
    String service = objectNameCache.service(details.getOrDefault(SERVICE, ""));
    String node = objectNameCache.node(details.getOrDefault(NODE, ""));
    return Printable.of(node.isEmpty() ? service : service + "@" + node);
  }

  /** Returns "?" for a task that was deleted from the history while its lines were on their way. */
  private String slot(String task) throws IOException {
    try {
      return Long.toString(
          commandContext.get(ApiViews.TaskView.class, RequestTarget.of("tasks", task)).slot());
    } catch (DaemonErrorException e) {
      if (e.notFound()) {
        return "?";
      }
      throw e;
    }
  }

  private static String extra(Map<String, String> details) {
    StringBuilder extra = new StringBuilder();
    details.forEach((key, value) -> {
      if (!ORIGIN.contains(key) && !key.isEmpty()) {
        extra
            .append(extra.isEmpty() ? "" : ",")
            .append(Printable.of(key))
            .append('=')
            .append(Printable.of(value));
      }
    });
    return extra.append(' ').toString();
  }

  /**
   * Converts a {@code --since} or {@code --until} value to the API's Unix time in seconds.
   *
   * @param text a timestamp, a date, a Unix time, or a duration before {@code now}
   */
  public static String since(String text, Instant now) {
    if (text.matches("\\d{1,12}(\\.\\d{1,9})?")) {
      return text;
    }
    try {
      return seconds(now.minusNanos(DurationParser.parseNanos(text)));
    } catch (IllegalArgumentException e) {
      return seconds(time(text));
    }
  }

  private static Instant time(String text) {
    try {
      return text.length() == 10
          ? LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC)
          : Instant.parse(text.matches(".*(Z|[+-]\\d\\d:\\d\\d)") ? text : text + "Z");
    } catch (DateTimeException e) {
      throw new InvalidValueException(
          "a time such as 2026-01-02T13:23:37Z or a duration such as 42m", text);
    }
  }

  private static String seconds(Instant time) {
    return "%d.%09d".formatted(time.getEpochSecond(), time.getNano());
  }
}
