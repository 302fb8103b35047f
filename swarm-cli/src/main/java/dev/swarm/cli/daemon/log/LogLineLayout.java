package dev.swarm.cli.daemon.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import dev.swarm.core.base.text.Printable;
import dev.swarm.manager.rpc.audit.AuditLog;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * Formats a log event and escapes control characters, so that text from nodes and tasks cannot
 * inject terminal escape sequences or forge log lines.
 */
final class LogLineLayout extends LayoutBase<ILoggingEvent> {
  /** Log messages are truncated to this many characters. */
  static final int LENGTH_MAX = 4096;

  private final DateTimeFormatter time =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
          .withZone(ZoneId.systemDefault());

  @Override
  public String doLayout(ILoggingEvent event) {
    String logger = event.getLoggerName();
    if (logger.equals(AuditLog.LOGGER)) {
      return event.getFormattedMessage() + "\n"; // JSON that is already escaped and has the time
    }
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
