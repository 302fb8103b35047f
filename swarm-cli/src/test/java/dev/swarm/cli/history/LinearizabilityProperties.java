package dev.swarm.cli.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.history.Call.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Tests that the linearizability checker accepts valid histories and agrees with a brute-force
 * search.
 */
class LinearizabilityProperties {
  private static final Versioned NOTHING = new Versioned.Absent();
  private static final int LONGEST = 12;

  @Property
  void historyOfSequentialExecutionIsAccepted(@ForAll long seed) {
    Random random = new Random(seed);
    assertTrue(Linearizability.holds(Versioned::after, NOTHING, toldByOne(random, 60)));
  }

  @Property(tries = 2000)
  void checkerAgreesWithBruteForceSearch(@ForAll long seed) {
    Random random = new Random(seed);
    List<Operation<Call>> history = new ArrayList<>(toldByOne(random, 6));
    // Replace one call with a random one; the history sometimes stays linearizable.
    int changed = random.nextInt(history.size());
    Operation<Call> old = history.get(changed);
    Call other = history.get(random.nextInt(history.size())).what();
    history.set(changed, new Operation<>(old.called(), old.returned(), other));
    assertEquals(
        anyOrderHolds(NOTHING, history),
        Linearizability.holds(Versioned::after, NOTHING, history),
        history::toString);
  }

  /** Generates a valid history: calls take effect in sequence, with overlapping time intervals. */
  private static List<Operation<Call>> toldByOne(Random random, int length) {
    List<Operation<Call>> history = new ArrayList<>();
    Optional<Seen> now = Optional.empty();
    for (int moment = 0; moment < length; moment++) {
      boolean lost = random.nextInt(6) == 0;
      Answer done = lost ? Answer.UNKNOWN : Answer.DONE;
      String value = "v" + moment;
      Call what;
      switch (random.nextInt(4)) {
        case 0 -> {
          what = new Call.Create(value, now.isPresent() ? Answer.REFUSED : done);
          now = now.isPresent() ? now : Optional.of(new Seen(moment + 1, value));
        }
        case 1 -> {
          long version = now.map(Seen::version).orElse(0L);
          what = new Call.Update(version, value, done);
          if (now.isEmpty()) {
            continue;
          }
          now = Optional.of(new Seen(moment + 1, value));
        }
        default -> {
          lost = false;
          what = new Call.Read(now);
        }
      }
      boolean unknown =
          what instanceof Call.Create(var _, Answer answer) && answer == Answer.UNKNOWN;
      unknown |= what instanceof Call.Update && lost;
      history.add(
          new Operation<>(
              10L * moment - random.nextInt(10 * LONGEST),
              unknown ? Operation.NEVER : 10L * moment + random.nextInt(10 * LONGEST),
              what));
    }
    return history.isEmpty()
        ? List.of(new Operation<>(0, 1, new Call.Read(Optional.empty())))
        : history;
  }

  private static boolean anyOrderHolds(Versioned state, List<Operation<Call>> left) {
    if (left.stream().noneMatch(Operation::isAnswered)) {
      return true;
    }
    long firstAnswer = left.stream().mapToLong(Operation::returned).min().orElseThrow();
    for (Operation<Call> first : left) {
      if (first.called() <= firstAnswer) {
        List<Operation<Call>> others = new ArrayList<>(left);
        others.remove(first);
        if (Versioned.after(state, first.what())
            .filter(after -> anyOrderHolds(after, others))
            .isPresent()) {
          return true;
        }
      }
    }
    return false;
  }
}
