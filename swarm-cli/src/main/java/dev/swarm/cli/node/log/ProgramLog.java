package dev.swarm.cli.node.log;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import org.slf4j.LoggerFactory;

/**
 * Sets up the program's log on standard error; Logback finds this as a service. It is code because
 * reading the same from XML loads 600 classes at every start.
 */
public final class ProgramLog extends ContextAwareBase implements Configurator {
  private static final String OURS = "dev.swarm";

  /** Stands back where Logback was given a file, as it is in tests. */
  @Override
  public ExecutionStatus configure(LoggerContext context) {
    if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null
        || ProgramLog.class.getResource("/" + ClassicConstants.TEST_AUTOCONFIG_FILE) != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    install(context);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /** Has {@code context} write our lines from level info on, and libraries' warnings. */
  public static void install(LoggerContext context) {
    var libraries = new LibraryLines();
    libraries.setContext(context);
    libraries.start();
    context.addTurboFilter(libraries);

    var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
    encoder.setLayout(new LineLayout());
    var stderr = new ConsoleAppender<ILoggingEvent>();
    stderr.setContext(context);
    stderr.setTarget("System.err");
    stderr.setEncoder(encoder);
    stderr.start();

    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.WARN);
    root.addAppender(stderr);
    context.getLogger(OURS).setLevel(Level.INFO);
  }

  /**
   * Sets how much of our own is written from now on. Any thread.
   *
   * @param level as {@code --log-level} takes it
   */
  public static void setLevel(String level) {
    if (LoggerFactory.getLogger(OURS) instanceof Logger ours) {
      ours.setLevel(Level.toLevel(level));
    }
  }
}
