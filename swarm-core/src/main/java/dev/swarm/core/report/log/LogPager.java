package dev.swarm.core.report.log;

import dev.swarm.core.model.spec.Durations;
import docker.swarmkit.v1.LogSubscriptionOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Reads a page of a log. A node can send only a task's last lines or a period, so the pager asks
 * for the end of the log first, and for the whole period only if that does not fill the page.
 */
public final class LogPager {
  public static final Duration TIME_LIMIT = Duration.ofSeconds(30);

  private static final int SHORT_TAIL = 4_000;
  private static final int LONG_TAIL = 64_000;
  private static final Duration ACCESS_PERIOD = Duration.ofMinutes(10);

  /** Requests logs from the leader. */
  public interface Source {
    /**
     * Adds the lines to the page. Returns false if the {@link #TIME_LIMIT} has ended the request.
     */
    boolean read(LogSubscriptionOptions options, LogPage page);
  }

  private final Source source;
  private final LogSubscriptionOptions period;
  private final LogView view;
  private final LogPage.Position before;

  public LogPager(
      Source source, LogSubscriptionOptions period, LogView view, LogPage.Position before) {
    this.source = source;
    this.period = period;
    this.view = view;
    this.before = before;
  }

  public LogPage read(Instant now) {
    LogPage best = new LogPage(view, before);
    for (int tail : tails()) {
      LogPage page = new LogPage(view, before);
      // These requests have no search, because the page must count each task's lines.
      if (!source.read(period.toBuilder().setTail(-tail - 1L).build(), page)) {
        return timedOut(best, page);
      }
      if (page.isFilledBy(tail)) {
        return page;
      }
      best = page;
      if (!page.isCutBy(tail)) {
        break;
      }
    }
    for (LogSubscriptionOptions options : periods(now)) {
      LogPage page = new LogPage(view, before);
      if (!source.read(options, page)) {
        return timedOut(best, page);
      }
      if (page.hasEarlier()) {
        return page;
      }
      best = page;
    }
    return best;
  }

  /** The leader rejects a tail of an access log, or of a period with an end. */
  private List<Integer> tails() {
    if (period.getAccessLog() || period.hasUntil()) {
      return List.of();
    }
    if (!view.searchOnNodes().isEmpty()) {
      return List.of(SHORT_TAIL);
    }
    return before.equals(LogPage.Position.END)
        ? List.of(LogPage.LINES + 1, SHORT_TAIL, LONG_TAIL)
        : List.of(SHORT_TAIL, LONG_TAIL);
  }

  /** The last period is the whole one. Only its response reports all the lines that are gone. */
  private List<LogSubscriptionOptions> periods(Instant now) {
    LogSubscriptionOptions.Builder whole = period.toBuilder().setSearch(view.searchOnNodes());
    Instant end = period.hasUntil() ? Durations.toJava(period.getUntil()) : Instant.MAX;
    if (before.time().isBefore(end)) {
      end = before.time();
      whole.setUntil(Durations.toWire(end));
    }
    if (!period.hasSince()) {
      // The leader reports expired lines only to a request with a start.
      whole.getSinceBuilder().setSeconds(1);
    }
    Instant recent = (end.isBefore(now) ? end : now).minus(ACCESS_PERIOD);
    if (period.getAccessLog() && recent.isAfter(Durations.toJava(whole.getSince()))) {
      return List.of(whole.clone().setSince(Durations.toWire(recent)).build(), whole.build());
    }
    return List.of(whole.build());
  }

  /** An unfinished request has delivered its oldest lines, so an earlier page is more useful. */
  private static LogPage timedOut(LogPage earlier, LogPage unfinished) {
    LogPage page = earlier.lines().isEmpty() ? unfinished : earlier;
    page.add(
        new MissingLines(
            "",
            "reading the log took over %d s; choose a shorter period, or fewer tasks"
                .formatted(TIME_LIMIT.toSeconds())));
    return page;
  }
}
