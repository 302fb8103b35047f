package dev.swarm.cli.daemon.log;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import dev.swarm.manager.rpc.audit.AuditLog;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback to log to standard error. Logback finds this class as a service provider. An
 * equivalent XML configuration would load 600 more classes at every start.
 */
public final class ProgramLog extends ContextAwareBase implements Configurator {
  private static final String SWARM_LOGGER = "dev.swarm";

  /** Calls {@link #install}, unless Logback has a configuration file (tests have one). */
  @Override
  public ExecutionStatus configure(LoggerContext context) {
    if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null
        || ProgramLog.class.getResource("/" + ClassicConstants.TEST_AUTOCONFIG_FILE) != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    install(context);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /**
   * Configures {@code context} to log Swarm's messages from INFO up, and libraries' from WARN up.
   */
  public static void install(LoggerContext context) {
    var libraries = new LibraryLogFilter();
    libraries.setContext(context);
    libraries.start();
    context.addTurboFilter(libraries);

    var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
    encoder.setLayout(new LogLineLayout());
    var stderr = new ConsoleAppender<ILoggingEvent>();
    stderr.setContext(context);
    stderr.setTarget("System.err");
    stderr.setEncoder(encoder);
    stderr.start();

    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.WARN);
    root.addAppender(stderr);
    context.getLogger(SWARM_LOGGER).setLevel(Level.INFO);
    // With a level of its own, the audit log does not follow --log-level.
    context.getLogger(AuditLog.LOGGER).setLevel(Level.INFO);
  }

  /**
   * Sets the level of Swarm's own loggers. Thread-safe.
   *
   * @param level a value of {@code --log-level}
   */
  public static void setLevel(String level) {
    if (LoggerFactory.getLogger(SWARM_LOGGER) instanceof Logger swarmLogger) {
      swarmLogger.setLevel(Level.toLevel(level));
    }
  }
}
