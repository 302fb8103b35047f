package dev.swarm.core.store.plan;

import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import java.util.List;
import java.util.function.Function;

/** Outcome of deciding a request: rejected, or accepted with the changes to commit. */
public sealed interface Verdict<R> {
  /** A rejected request, which changes nothing. */
  record Rejected<R>(Rejection rejection) implements Verdict<R> {}

  /**
   * An accepted request with the changes to commit, which may be none.
   *
   * @param reply builds the response from a snapshot that includes the changes
   */
  record Accepted<R>(List<Change> changes, Function<Snapshot, R> reply) implements Verdict<R> {}

  static <R> Verdict<R> reject(Rejection rejection) {
    return new Rejected<>(rejection);
  }

  static <R> Verdict<R> accept(List<Change> changes, Function<Snapshot, R> reply) {
    return new Accepted<>(List.copyOf(changes), reply);
  }
}
