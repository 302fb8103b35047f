package dev.swarm.node.client;

import dev.swarm.worker.api.ConflictException;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import io.grpc.Deadline;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A read-modify-write of an object's spec that retries after version conflicts.
 *
 * @param subject names the object in error messages
 * @param traceOf returns a value that differs if the write may have been applied
 */
record VersionedUpdate<T, S>(
    RetryingManagerConnection connection,
    String subject,
    Supplier<T> read,
    Function<T, S> specOf,
    Function<T, ?> traceOf) {
  /** Sends {@code spec} with the version of {@code current}, and returns the stored object. */
  interface Write<T, S> {
    T send(ControlBlockingStub control, T current, S spec);
  }

  T run(T initial, Function<T, S> edit, Write<T, S> write) {
    Deadline deadline = connection.deadline();
    T current = initial;
    while (true) {
      T base = current;
      S spec = edit.apply(base);
      AtomicBoolean maybeApplied = new AtomicBoolean();
      try {
        return connection.call(
            control -> write.send(control, base, spec), () -> maybeApplied.set(true));
      } catch (ConflictException | AlreadyExistsException conflict) {
        // The leader reports that it has applied an earlier attempt.
        boolean applied = conflict instanceof AlreadyExistsException;
        if (applied && !maybeApplied.get()) {
          throw conflict;
        }
        current = read.get();
        S stored = specOf.apply(current);
        if (applied
            || (maybeApplied.get() && !traceOf.apply(current).equals(traceOf.apply(base)))) {
          // The conflict may be with an earlier attempt of this very update.
          if (stored.equals(spec) || stored.equals(edit.apply(current))) {
            return current;
          }
          throw new ConflictException(
              ("cannot tell whether the update of %s is in effect: the response was lost, and"
                   + " another client changed the same object; inspect the object before you retry")
                  .formatted(subject),
              conflict);
        }
        if (deadline.isExpired()) {
          throw new ConflictException(
              "cannot update %s: the object was modified concurrently during every attempt; try again"
                  .formatted(subject),
              conflict);
        }
      }
    }
  }
}
