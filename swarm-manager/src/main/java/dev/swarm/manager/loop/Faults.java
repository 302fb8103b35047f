package dev.swarm.manager.loop;

import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Classifies and logs a manager's internal errors. An error affects only the request,
 * reconciliation or session that caused it. The manager stops only on a fatal JVM error or if a
 * committed entry cannot be applied.
 */
public final class Faults {
  private static final Logger LOG = LoggerFactory.getLogger(Faults.class);
  private static final int KINDS_MAX = 200;

  /** Occurrences of each kind of error, oldest kind first. */
  private final Map<String, Long> seen = new LinkedHashMap<>();

  private long total;

  /**
   * Returns whether the error leaves the JVM unreliable. A stack overflow does not: it comes from a
   * deeply nested message, and the stack has unwound.
   */
  public static boolean endsTheManager(Throwable failure) {
    return switch (failure) {
      case StackOverflowError e -> false;
      case AssertionError e -> false;
      case Error e -> true;
      default -> false;
    };
  }

  /**
   * Rethrows a fatal JVM error and logs any other. Errors are grouped by class and throw site: the
   * first gets a stack trace; the 2nd, 4th, 8th and so on get one line. Thread-safe.
   *
   * @param where describes the failed operation
   */
  public void contain(String where, Throwable failure) {
    if (endsTheManager(failure)) {
      throw (Error) failure;
    }
    long times = count(failure);
    if (times == 1) {
      LOG.error(
          "{}: internal error, please report it; the manager continues to run", where, failure);
    } else if (Long.bitCount(times) == 1) {
      LOG.error("{} (occurred {} times): {}", where, times, failure.toString());
    }
  }

  /** Counts non-fatal errors. Thread-safe. */
  public synchronized long total() {
    return total;
  }

  private synchronized long count(Throwable failure) {
    total++;
    StackTraceElement[] stack = failure.getStackTrace();
    String kind = failure.getClass().getName() + (stack.length == 0 ? "" : stack[0]);
    long times = seen.merge(kind, 1L, Long::sum);
    if (seen.size() > KINDS_MAX) {
      seen.remove(seen.keySet().iterator().next());
    }
    return times;
  }
}
