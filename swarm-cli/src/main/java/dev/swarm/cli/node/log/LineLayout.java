package dev.swarm.cli.node.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import dev.swarm.core.text.Printable;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * A line of the log, made safe to print: host names and errors from nodes and tasks cannot be
 * commands to a terminal, nor look like another line.
 */
final class LineLayout extends LayoutBase<ILoggingEvent> {
  /** An error is worth a few kilobytes; what is longer is cut. */
  static final int LENGTH_MAX = 4096;

  private final DateTimeFormatter time =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
          .withZone(ZoneId.systemDefault());

  @Override
  public String doLayout(ILoggingEvent event) {
    String logger = event.getLoggerName();
    IThrowableProxy thrown = event.getThrowableProxy();
    return "%s %-5s %s: %s\n%s"
        .formatted(
            time.format(event.getInstant()),
            event.getLevel(),
            logger.substring(logger.lastIndexOf('.') + 1),
            bounded(String.valueOf(event.getFormattedMessage())),
            thrown == null ? "" : Printable.lines(ThrowableProxyUtil.asString(thrown)).indent(2));
  }

  private static String bounded(String message) {
    return message.length() <= LENGTH_MAX
        ? Printable.of(message)
        : Printable.of(message.substring(0, LENGTH_MAX))
            + "… ("
            + message.length()
            + " characters)";
  }
}
