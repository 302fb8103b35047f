package dev.swarm.cli.e2e.failpoint;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** One trial's steps, together with the log lines of its nodes. Thread-safe. */
final class Journal {
  private final long startNanos = System.nanoTime();
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();

  void add(String line) {
    lines.add("%7.3f %s".formatted((System.nanoTime() - startNanos) / 1e9, line));
  }

  void save(Path file) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    Files.write(file, lines);
  }

  /** Sends the nodes' log lines to their trials' journals, until the result is closed. */
  static AutoCloseable captureLogs() {
    var appender =
        new UnsynchronizedAppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            String line =
                event.getFormattedMessage()
                    + " "
                    + ThrowableProxyUtil.asString(event.getThrowableProxy());
            Boot.ofThisThread()
                .filter(boot -> !boot.hasCrashed())
                .ifPresent(
                    boot -> boot.machine.swarm.journal.add("  [" + boot.machine + "] " + line));
          }
        };
    appender.start();
    List<Logger> loggers =
        Stream.of("dev.swarm", "org.apache.ratis.server")
            .map(name -> (Logger) LoggerFactory.getLogger(name))
            .toList();
    for (Logger logger : loggers) {
      logger.setLevel(Level.INFO);
      logger.setAdditive(false);
      logger.addAppender(appender);
    }
    return () -> {
      for (Logger logger : loggers) {
        logger.setLevel(null);
        logger.setAdditive(true);
        logger.detachAppender(appender);
      }
    };
  }
}
