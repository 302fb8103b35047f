package dev.swarm.manager.operation.volume;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.operation.backup.ChoiceBackups;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Holds back the reply to a resolve until the backup repository has its choice. Blocks.
 *
 * @param when completes with the first committed state that meets a condition
 */
record ChoiceWaiter(Requests state, Function<Predicate<Snapshot>, CompletionStage<Snapshot>> when) {
  /** Ends before the 2 minutes for which the CLI waits for a reply. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(90);

  /** Lets the error reach the client before the call's deadline. */
  private static final Duration REPLY_TIME = Duration.ofSeconds(2);

  /** Fails if the choice's backup fails, or does not end in time. */
  void awaitSaved(String name) throws RejectedException {
    if (ChoiceBackups.isBeingSaved(state.snapshot(), name)) {
      awaitBackup(name);
    }
    Refuse.ifPresent(ChoiceBackups.failure(state.snapshot(), name));
  }

  private void awaitBackup(String name) {
    try {
      var _ =
          when.apply(snapshot -> !ChoiceBackups.isBeingSaved(snapshot, name))
              .toCompletableFuture()
              .get(nanosToWait(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException _) {
      // The state shows the caller that the choice is unsaved.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static long nanosToWait() {
    Deadline deadline = Context.current().getDeadline();
    if (deadline == null) {
      return WAIT_MAX.toNanos();
    }
    long left = deadline.timeRemaining(TimeUnit.NANOSECONDS) - REPLY_TIME.toNanos();
    return Math.min(left, WAIT_MAX.toNanos());
  }
}
