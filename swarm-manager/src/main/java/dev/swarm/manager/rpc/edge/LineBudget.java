package dev.swarm.manager.rpc.edge;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import com.github.benmanes.caffeine.cache.RemovalListener;
import com.github.benmanes.caffeine.cache.Scheduler;
import com.github.benmanes.caffeine.cache.Ticker;
import dev.swarm.host.Timeouts;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Rate-limits log lines caused by remote clients, per source and in total per minute. A summary
 * then reports the number of suppressed lines. Tracks a bounded number of sources. Thread-safe.
 */
public final class LineBudget {
  /** Per source and minute. */
  static final int LINES_MAX = 5;

  /** Maximum log lines per minute from all sources. */
  static final int LINES_IN_ALL_MAX = 100;

  static final Duration WINDOW = Duration.ofMinutes(1);

  /** Maximum summaries of suppressed lines per minute. */
  static final int SUMMARIES_MAX = 20;

  private static final int SOURCES_MAX = 1000;
  private static final String ALL = "other addresses";
  private static final String SUMMARIES = "summaries";

  private final Cache<String, AtomicLong> counts;

  /** Line counts across all sources, kept apart so that many sources cannot evict them. */
  private final Cache<String, AtomicLong> inAll;

  private final Summary summary;

  /** Receives the number of suppressed lines at the end of a window. */
  @FunctionalInterface
  public interface Summary {
    /** Reports that {@code more} log lines of {@code source} were suppressed. */
    void leftOut(String source, long more);
  }

  public static LineBudget real(Summary summary) {
    return new LineBudget(Ticker.systemTicker(), Timeouts::schedule, summary);
  }

  /**
   * {@code scheduler} triggers each minute's report of suppressed log lines, even if no further
   * line arrives.
   */
  public LineBudget(Ticker ticker, Scheduler scheduler, Summary summary) {
    this.summary = summary;
    inAll = windows(ticker, scheduler, this::allOver);
    counts = windows(ticker, scheduler, this::over);
  }

  private static Cache<String, AtomicLong> windows(
      Ticker ticker, Scheduler scheduler, RemovalListener<String, AtomicLong> over) {
    return Caffeine.newBuilder()
        .ticker(ticker)
        .scheduler(scheduler)
        .executor(Runnable::run)
        .expireAfterWrite(WINDOW)
        .maximumSize(SOURCES_MAX)
        .removalListener(over)
        .build();
  }

  /** Counts a log line about {@code address}, and returns whether the rate limits allow it. */
  public boolean admits(String address) {
    return count(counts, Source.of(address)) <= LINES_MAX && count(inAll, ALL) <= LINES_IN_ALL_MAX;
  }

  private static long count(Cache<String, AtomicLong> windows, String source) {
    return windows.get(source, key -> new AtomicLong()).incrementAndGet();
  }

  private void over(@Nullable String source, @Nullable AtomicLong count, RemovalCause cause) {
    if (source == null || count == null || count.get() <= LINES_MAX) {
      return;
    }
    if (count(inAll, SUMMARIES) <= SUMMARIES_MAX) {
      summary.leftOut(source, count.get() - LINES_MAX);
    }
  }

  private void allOver(@Nullable String source, @Nullable AtomicLong count, RemovalCause cause) {
    if (source != null && source.equals(ALL) && count != null && count.get() > LINES_IN_ALL_MAX) {
      summary.leftOut(source, count.get() - LINES_IN_ALL_MAX);
    }
  }
}
