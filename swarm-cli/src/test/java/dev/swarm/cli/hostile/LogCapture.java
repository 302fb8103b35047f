package dev.swarm.cli.hostile;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import dev.swarm.cli.daemon.log.ProgramLog;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Captures the daemon's log output, with the production logging configuration, until closed. */
final class LogCapture implements AutoCloseable {
  private static final Pattern SUMMARY =
      Pattern.compile(": suppressed \\d+ more .* within a minute$|\"denied\",\"count\":\\d+}$");

  private final PrintStream before = System.err;
  private final ByteArrayOutputStream written = new ByteArrayOutputStream();

  LogCapture() {
    System.setErr(new PrintStream(written, true, StandardCharsets.UTF_8));
    ProgramLog.install(emptied());
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
  }

  private static LoggerContext emptied() {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    return context;
  }

  private static void configure(String resource) {
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(emptied());
    try {
      configurator.doConfigure(LogCapture.class.getResource(resource));
    } catch (JoranException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * Omits the summaries of rate-limited lines. A timer writes them a minute after their cause, so
   * they belong to earlier tests. {@code LineBudgetTest} checks their number. Also omits the
   * warning about a paused process, which a busy host can cause at any time.
   */
  List<String> lines() {
    return written
        .toString(StandardCharsets.UTF_8)
        .lines()
        .filter(SUMMARY.asPredicate().negate())
        .filter(line -> !line.contains("NodeFailureDetector: this manager's process was paused"))
        .toList();
  }

  @Override
  public void close() {
    SLF4JBridgeHandler.uninstall();
    System.setErr(before);
    configure("/logback-test.xml");
  }
}
