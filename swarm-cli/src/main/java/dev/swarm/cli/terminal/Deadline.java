package dev.swarm.cli.terminal;

import java.io.IOException;
import java.time.Duration;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** Repeats an attempt, with pauses, until it succeeds or reaches a limit. */
public final class Deadline {
  /** Work that is safe to repeat. */
  public interface Attempt<T, E extends Exception> {
    T run() throws IOException, E;
  }

  private final Sleeper sleeper;
  private final Duration interval;
  private final String awaited;
  private final IntPredicate isLastAttempt;

  private Deadline(Sleeper sleeper, Duration interval, String awaited, IntPredicate isLastAttempt) {
    this.sleeper = sleeper;
    this.interval = interval;
    this.awaited = awaited;
    this.isLastAttempt = isLastAttempt;
  }

  /** Returns a deadline {@code limit} from now. {@code awaited} is for {@link Sleeper#pause}. */
  public static Deadline after(Duration limit, Duration interval, Sleeper sleeper, String awaited) {
    long start = sleeper.nanoTime();
    return new Deadline(
        sleeper, interval, awaited, _ -> sleeper.nanoTime() - start > limit.toNanos());
  }

  /** For attempts that can block for longer than all pauses together. */
  public static Deadline afterAttempts(int count, Duration interval, String awaited) {
    return new Deadline(Sleeper.real(), interval, awaited, attempt -> attempt >= count);
  }

  /** Returns whether the condition held in time. */
  public <E extends Exception> boolean await(Attempt<Boolean, E> condition) throws IOException, E {
    return poll(condition, held -> held);
  }

  /** Returns the first result that is done, or else the last one. */
  public <T, E extends Exception> T poll(Attempt<T, E> read, Predicate<T> isDone)
      throws IOException, E {
    return repeat(read, isDone, _ -> false);
  }

  /** Returns the first result. Throws a failure that is not transient, or else the last one. */
  public <T, E extends Exception> T retry(Attempt<T, E> work, Predicate<Exception> isTransient)
      throws IOException, E {
    return repeat(work, _ -> true, isTransient);
  }

  /** Combines {@link #poll} and {@link #retry}. */
  public <T, E extends Exception> T repeat(
      Attempt<T, E> work, Predicate<T> isDone, Predicate<Exception> isTransient)
      throws IOException, E {
    for (int attempt = 1; ; attempt++) {
      try {
        T result = work.run();
        if (isDone.test(result) || isLastAttempt.test(attempt)) {
          return result;
        }
      } catch (Exception e) {
        if (isLastAttempt.test(attempt) || !isTransient.test(e)) {
          throw e;
        }
      }
      sleeper.pause(interval, awaited);
    }
  }
}
