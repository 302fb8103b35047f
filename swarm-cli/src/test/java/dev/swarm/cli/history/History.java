package dev.swarm.cli.history;

import dev.swarm.cli.history.Call.Answer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Records client operations on named, versioned objects, and checks that they are linearizable.
 * Thread-safe.
 *
 * <p>A history is linearizable if each object's history is, so objects are checked separately. A
 * list request counts as one read of every object.
 */
public final class History {
  private final Map<String, List<Operation<Call>>> calls = new TreeMap<>();
  private final List<Operation<Map<String, Seen>>> lists = new ArrayList<>();
  private long acknowledged;

  /**
   * @param answer whether the write succeeded; empty if the outcome is unknown
   */
  public synchronized void created(
      String name, String value, long called, long returned, Optional<Boolean> answer) {
    add(name, called, returned, answer, new Call.Create(value, answer(answer)));
  }

  /**
   * @param version the version that the client had read
   * @param answer as in {@link #created}
   */
  public synchronized void updated(
      String name,
      long version,
      String value,
      long called,
      long returned,
      Optional<Boolean> answer) {
    add(name, called, returned, answer, new Call.Update(version, value, answer(answer)));
  }

  private void add(String name, long called, long returned, Optional<Boolean> answer, Call what) {
    if (answer.orElse(false)) {
      acknowledged++;
    }
    long until = answer.isPresent() ? returned : Operation.NEVER;
    of(name).add(new Operation<>(called, until, what));
  }

  private static Answer answer(Optional<Boolean> answer) {
    return answer.map(done -> done ? Answer.DONE : Answer.REFUSED).orElse(Answer.UNKNOWN);
  }

  /** Records a read; {@code seen} is empty if the object did not exist. */
  public synchronized void read(String name, long called, long returned, Optional<Seen> seen) {
    of(name).add(new Operation<>(called, returned, new Call.Read(seen)));
  }

  /** Records a request that listed all objects. */
  public synchronized void listed(long called, long returned, Map<String, Seen> seen) {
    lists.add(new Operation<>(called, returned, Map.copyOf(seen)));
  }

  private List<Operation<Call>> of(String name) {
    return calls.computeIfAbsent(name, any -> new ArrayList<>());
  }

  /** Returns the number of acknowledged writes. */
  public synchronized long acknowledged() {
    return acknowledged;
  }

  /** Describes each object whose history is not linearizable, with all its operations. */
  public synchronized List<String> violations() {
    lists.forEach(list -> list.what().keySet().forEach(this::of));
    return calls.keySet().stream().flatMap(name -> violation(name).stream()).toList();
  }

  private Optional<String> violation(String name) {
    List<Operation<Call>> all = new ArrayList<>(of(name));
    for (Operation<Map<String, Seen>> list : lists) {
      Call read = new Call.Read(Optional.ofNullable(list.what().get(name)));
      all.add(new Operation<>(list.called(), list.returned(), read));
    }
    if (Linearizability.holds(Versioned::after, new Versioned.Absent(), all)) {
      return Optional.empty();
    }
    String told =
        all.stream()
            .sorted(Comparator.comparingLong(Operation::called))
            .map(Operation::toString)
            .collect(Collectors.joining("\n  "));
    return Optional.of(name + " is not linearizable:\n  " + told);
  }
}
