package dev.swarm.cli.history;

import dev.swarm.cli.history.ClientCall.Answer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Records client operations on named, versioned objects, and checks that they are linearizable.
 * Thread-safe.
 *
 * <p>A history is linearizable if each object's history is, so objects are checked separately. A
 * list request counts as one read of every object.
 */
public final class OperationHistory {
  private final Map<String, List<TimedOperation<ClientCall>>> calls = new TreeMap<>();
  private final List<TimedOperation<Map<String, VersionedValue>>> lists = new ArrayList<>();
  private long acknowledged;

  /**
   * @param answer whether the write succeeded; empty if the outcome is unknown
   */
  public synchronized void created(
      String name, String value, long called, long returned, Optional<Boolean> answer) {
    add(name, called, returned, answer, new ClientCall.Create(value, answer(answer)));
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
    add(name, called, returned, answer, new ClientCall.Update(version, value, answer(answer)));
  }

  private void add(
      String name, long called, long returned, Optional<Boolean> answer, ClientCall what) {
    if (answer.orElse(false)) {
      acknowledged++;
    }
    long until = answer.isPresent() ? returned : TimedOperation.NEVER;
    of(name).add(new TimedOperation<>(called, until, what));
  }

  private static Answer answer(Optional<Boolean> answer) {
    return answer.map(done -> done ? Answer.DONE : Answer.REFUSED).orElse(Answer.UNKNOWN);
  }

  public synchronized void read(
      String name, long called, long returned, Optional<VersionedValue> seen) {
    of(name).add(new TimedOperation<>(called, returned, new ClientCall.Read(seen)));
  }

  public synchronized void listed(long called, long returned, Map<String, VersionedValue> seen) {
    lists.add(new TimedOperation<>(called, returned, new HashMap<>(seen)));
  }

  private List<TimedOperation<ClientCall>> of(String name) {
    return calls.computeIfAbsent(name, any -> new ArrayList<>());
  }

  public synchronized long acknowledged() {
    return acknowledged;
  }

  public synchronized List<String> violations() {
    Set<String> listed = new HashSet<>();
    lists.forEach(list -> listed.addAll(list.what().keySet()));
    listed.forEach(this::of);
    return calls.keySet().stream().flatMap(name -> violation(name).stream()).toList();
  }

  private Optional<String> violation(String name) {
    List<TimedOperation<ClientCall>> all = new ArrayList<>(of(name));
    all.addAll(listReads(name));
    if (LinearizabilityChecker.holds(
        VersionedObjectModel::after, new VersionedObjectModel.Absent(), all)) {
      return Optional.empty();
    }
    String told =
        all.stream()
            .sorted(Comparator.comparingLong(TimedOperation::called))
            .map(TimedOperation::toString)
            .collect(Collectors.joining("\n  "));
    return Optional.of(name + " is not linearizable:\n  " + told);
  }

  /**
   * Returns the lists as reads of one object. An object never returns to an earlier version, so a
   * read that lies between two reads with the same result is left out.
   */
  private List<TimedOperation<ClientCall>> listReads(String name) {
    List<TimedOperation<ClientCall>> reads = new ArrayList<>();
    for (int from = 0, to = 0; from < lists.size(); from = to) {
      VersionedValue seen = lists.get(from).what().get(name);
      while (to < lists.size() && Objects.equals(seen, lists.get(to).what().get(name))) {
        to++;
      }
      long firstReturned = lists.get(from).returned();
      long lastCalled = lists.get(to - 1).called();
      for (var list : lists.subList(from, to)) {
        if (list.called() <= firstReturned || list.returned() >= lastCalled) {
          reads.add(
              new TimedOperation<>(
                  list.called(), list.returned(), new ClientCall.Read(Optional.ofNullable(seen))));
        }
      }
    }
    return reads;
  }
}
