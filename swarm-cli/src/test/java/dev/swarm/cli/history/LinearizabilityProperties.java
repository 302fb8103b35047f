package dev.swarm.cli.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.history.ClientCall.Answer;
import dev.swarm.testing.TestSuite;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class LinearizabilityProperties {
  private static final VersionedObjectModel NOTHING = new VersionedObjectModel.Absent();
  private static final int LONGEST = 12;

  /** The time of the search grows exponentially with this number. */
  private static final int CALLS = TestSuite.FULL ? 60 : 40;

  @Property
  void historyOfSequentialExecutionIsAccepted(@ForAll long seed) {
    Random random = new Random(seed);
    assertTrue(
        LinearizabilityChecker.holds(
            VersionedObjectModel::after, NOTHING, validHistory(random, CALLS)));
  }

  @Property(tries = 2000)
  void checkerAgreesWithBruteForceSearch(@ForAll long seed) {
    Random random = new Random(seed);
    List<TimedOperation<ClientCall>> history = new ArrayList<>(validHistory(random, 6));
    // Replace one call with a random one; the history sometimes stays linearizable.
    int changed = random.nextInt(history.size());
    TimedOperation<ClientCall> old = history.get(changed);
    ClientCall other = history.get(random.nextInt(history.size())).what();
    history.set(changed, new TimedOperation<>(old.called(), old.returned(), other));
    assertEquals(
        anyOrderHolds(NOTHING, history),
        LinearizabilityChecker.holds(VersionedObjectModel::after, NOTHING, history),
        history::toString);
  }

  /** Generates a valid history: calls take effect in sequence, with overlapping time intervals. */
  private static List<TimedOperation<ClientCall>> validHistory(Random random, int length) {
    List<TimedOperation<ClientCall>> history = new ArrayList<>();
    Optional<VersionedValue> now = Optional.empty();
    for (int moment = 0; moment < length; moment++) {
      boolean lost = random.nextInt(6) == 0;
      Answer done = lost ? Answer.UNKNOWN : Answer.DONE;
      String value = "v" + moment;
      ClientCall what;
      switch (random.nextInt(4)) {
        case 0 -> {
          what = new ClientCall.Create(value, now.isPresent() ? Answer.REFUSED : done);
          now = now.isPresent() ? now : Optional.of(new VersionedValue(moment + 1, value));
        }
        case 1 -> {
          long version = now.map(VersionedValue::version).orElse(0L);
          what = new ClientCall.Update(version, value, done);
          if (now.isEmpty()) {
            continue;
          }
          now = Optional.of(new VersionedValue(moment + 1, value));
        }
        default -> {
          lost = false;
          what = new ClientCall.Read(now);
        }
      }
      boolean unknown =
          what instanceof ClientCall.Create(var _, Answer answer) && answer == Answer.UNKNOWN;
      unknown |= what instanceof ClientCall.Update && lost;
      history.add(
          new TimedOperation<>(
              10L * moment - random.nextInt(10 * LONGEST),
              unknown ? TimedOperation.NEVER : 10L * moment + random.nextInt(10 * LONGEST),
              what));
    }
    return history.isEmpty()
        ? List.of(new TimedOperation<>(0, 1, new ClientCall.Read(Optional.empty())))
        : history;
  }

  private static boolean anyOrderHolds(
      VersionedObjectModel state, List<TimedOperation<ClientCall>> left) {
    if (left.stream().noneMatch(TimedOperation::isAnswered)) {
      return true;
    }
    long firstAnswer = left.stream().mapToLong(TimedOperation::returned).min().orElseThrow();
    for (TimedOperation<ClientCall> first : left) {
      if (first.called() <= firstAnswer) {
        List<TimedOperation<ClientCall>> others = new ArrayList<>(left);
        others.remove(first);
        if (VersionedObjectModel.after(state, first.what())
            .filter(after -> anyOrderHolds(after, others))
            .isPresent()) {
          return true;
        }
      }
    }
    return false;
  }
}
