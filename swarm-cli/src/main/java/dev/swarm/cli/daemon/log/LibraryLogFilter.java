package dev.swarm.cli.daemon.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import dev.swarm.core.base.io.Reason;
import dev.swarm.manager.rpc.edge.LineBudget;
import dev.swarm.manager.rpc.edge.RemoteLog;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;
import org.slf4j.helpers.MessageFormatter;

/**
 * A Logback filter that shortens each library message (gRPC, Netty, Ratis, Jetty) to one line.
 * Stack traces appear only with {@code --log-level debug}, because they usually reflect bad remote
 * input, not a local bug. Messages are rate-limited per remote address, or per logger if no address
 * is known.
 */
public final class LibraryLogFilter extends TurboFilter {
  private static final String SWARM_LOGGER = "dev.swarm";
  private static final Marker ADMITTED = MarkerFactory.getDetachedMarker("admitted");
  private static final int CAUSES_MAX = 4;

  private final LineBudget budget;

  public LibraryLogFilter() {
    budget = LineBudget.real(LibraryLogFilter::summary);
  }

  LibraryLogFilter(LineBudget budget) {
    this.budget = budget;
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] parameters,
      @Nullable Throwable thrown) {
    boolean concerned =
        format != null // null for an isEnabled() check
            && marker != ADMITTED
            && level.isGreaterOrEqual(logger.getEffectiveLevel())
            && !logger.getName().startsWith(SWARM_LOGGER);
    if (!concerned) {
      return FilterReply.NEUTRAL;
    }
    if (RaftShutdownErrorMatcher.includes(logger.getName(), thrown(parameters, thrown))) {
      return FilterReply.DENY;
    }
    @Nullable String remote = MDC.get(RemoteLog.REMOTE);
    if (budget.admits(remote == null ? logger.getName() : remote)) {
      Throwable last = thrown(parameters, thrown);
      boolean debugging = logger.getLoggerContext().getLogger(SWARM_LOGGER).isDebugEnabled();
      logger.log(
          ADMITTED,
          LibraryLogFilter.class.getName(),
          Level.toLocationAwareLoggerInteger(level),
          line(String.valueOf(format), parameters, last, remote),
          null,
          debugging ? last : null);
    }
    return FilterReply.DENY;
  }

  private static @Nullable Throwable thrown(
      Object @Nullable [] parameters, @Nullable Throwable thrown) {
    return thrown == null ? MessageFormatter.getThrowableCandidate(parameters) : thrown;
  }

  private static String line(
      String format,
      Object @Nullable [] parameters,
      @Nullable Throwable thrown,
      @Nullable String remote) {
    List<String> parts = new ArrayList<>();
    parts.add(String.valueOf(MessageFormatter.basicArrayFormat(format, parameters)));
    for (Throwable cause = thrown;
        cause != null && parts.size() <= CAUSES_MAX;
        cause = cause.getCause()) {
      parts.add(Reason.of(cause));
    }
    return String.join(": ", parts) + (remote == null ? "" : " (from " + remote + ")");
  }

  private static void summary(String source, long more) {
    LoggerFactory.getLogger(LibraryLogFilter.class)
        .warn("rate limit: suppressed {} more log messages from {} within a minute", more, source);
  }
}
