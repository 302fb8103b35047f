package dev.swarm.cli.history;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Checks whether a history is linearizable (Herlihy and Wing, 1990): each call must appear to take
 * effect at one instant between its invocation and its response.
 *
 * <p>It uses the backtracking search of Wing and Gong, "Testing and Verifying Concurrent Objects"
 * (1993), with Lowe's memoization, "Testing for Linearizability" (2017): a set of calls that led to
 * the same state is explored only once.
 */
final class LinearizabilityChecker<S, O> {
  private final SequentialModel<S, O> sequentialModel;
  private final List<TimedOperation<O>> calls;

  /** A circular list of the remaining events: 2i is call i's invocation, 2i + 1 its response. */
  private final int[] next;

  private final int[] previous;
  private final int start;

  private final BitSet done = new BitSet();
  private final Set<Reached<S>> seen = new HashSet<>();
  private final Deque<Step<S>> path = new ArrayDeque<>();
  private int unordered;
  private S state;

  private record Reached<S>(BitSet done, S state) {}

  private record Step<S>(int call, S before) {}

  private LinearizabilityChecker(
      SequentialModel<S, O> sequentialModel, S initial, List<TimedOperation<O>> calls) {
    this.sequentialModel = sequentialModel;
    this.calls = calls;
    this.state = initial;
    start = 2 * calls.size();
    next = new int[start + 1];
    previous = new int[start + 1];
    unordered = (int) calls.stream().filter(TimedOperation::isAnswered).count();
    int last = start;
    for (int moment : sortedEvents()) {
      next[last] = moment;
      previous[moment] = last;
      last = moment;
    }
    next[last] = start;
    previous[start] = last;
  }

  static <S, O> boolean holds(
      SequentialModel<S, O> sequentialModel, S initial, List<TimedOperation<O>> calls) {
    return new LinearizabilityChecker<>(sequentialModel, initial, calls).search();
  }

  /** Returns the events in time order. At equal times, invocations come before responses. */
  private int[] sortedEvents() {
    return IntStream.range(0, start)
        .filter(moment -> isInvocation(moment) || calls.get(moment / 2).isAnswered())
        .boxed()
        .sorted(
            Comparator.<Integer>comparingLong(this::time)
                .thenComparing(moment -> !isInvocation(moment)))
        .mapToInt(Integer::intValue)
        .toArray();
  }

  private long time(int moment) {
    TimedOperation<O> call = calls.get(moment / 2);
    return isInvocation(moment) ? call.called() : call.returned();
  }

  private static boolean isInvocation(int moment) {
    return moment % 2 == 0;
  }

  private boolean search() {
    int at = next[start];
    while (unordered > 0) {
      if (isInvocation(at)) {
        at = tryLinearize(at / 2) ? next[start] : next[at];
      } else if (path.isEmpty()) {
        return false;
      } else {
        // This call returned before any remaining call began, so backtrack.
        at = next[2 * backtrack()];
      }
    }
    return true;
  }

  /**
   * Linearizes the call next, unless its result is impossible or that state was already explored.
   */
  private boolean tryLinearize(int call) {
    Optional<S> after = sequentialModel.after(state, calls.get(call).what());
    if (after.isEmpty()) {
      return false;
    }
    done.set(call);
    if (!seen.add(new Reached<>((BitSet) done.clone(), after.get()))) {
      done.clear(call);
      return false;
    }
    path.push(new Step<>(call, state));
    state = after.get();
    remove(2 * call);
    if (calls.get(call).isAnswered()) {
      remove(2 * call + 1);
      unordered--;
    }
    return true;
  }

  private int backtrack() {
    Step<S> last = path.pop();
    int call = last.call();
    state = last.before();
    done.clear(call);
    if (calls.get(call).isAnswered()) {
      restore(2 * call + 1);
      unordered++;
    }
    restore(2 * call);
    return call;
  }

  private void remove(int moment) {
    next[previous[moment]] = next[moment];
    previous[next[moment]] = previous[moment];
  }

  private void restore(int moment) {
    next[previous[moment]] = moment;
    previous[next[moment]] = moment;
  }
}
