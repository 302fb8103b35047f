package dev.swarm.cli.daemon.api;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.swarm.manager.rpc.audit.AuditLog;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Copies this JVM's audit lines to a list until it is closed. */
public final class AuditRecorder extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private final Logger logger = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
  private final Level before = logger.getLevel();
  private final List<String> lines;

  public AuditRecorder(List<String> lines) {
    this.lines = lines;
    start();
    logger.setLevel(Level.INFO);
    logger.addAppender(this);
  }

  @Override
  protected void append(ILoggingEvent event) {
    lines.add(event.getFormattedMessage());
  }

  @Override
  public void close() {
    logger.detachAppender(this);
    logger.setLevel(before);
  }
}
