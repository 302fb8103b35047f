package dev.swarm.core.loop;

import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Key;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A cluster state, with the objects for which the leader has work left in it. Only a change gives
 * another object work, so a simulation does not have to check the others.
 *
 * @param keys the objects that are queued or have a deadline; empty if any object may have work
 */
public record Backlog(Snapshot snapshot, Optional<List<Key>> keys) {
  /** Returns the backlog of a state that no leader is known to have checked. */
  public static Backlog unknown(Snapshot snapshot) {
    return new Backlog(snapshot, Optional.empty());
  }

  /** Returns the objects that may have work for one of {@link Controllers#ALL}. */
  public Stream<Key> stream() {
    return keys.map(known -> known.stream().filter(Controllers.ALL::handles))
        .orElseGet(() -> Controllers.ALL.all(snapshot));
  }

  /** Returns a private state with these changes, and with the work that they add. */
  public Backlog after(List<Change> changes) {
    if (changes.isEmpty()) {
      return this;
    }
    Snapshot.Step step = snapshot.apply(snapshot.index() + 1, snapshot.at(), changes);
    return new Backlog(
        step.snapshot(),
        keys.map(known -> {
          Set<Key> all = new LinkedHashSet<>(known);
          Controllers.ALL.wake(step.snapshot(), step.delta(), all::add);
          return List.copyOf(all);
        }));
  }
}
