package dev.swarm.worker.network.plugin;

import dev.swarm.core.base.io.Reason;
import dev.swarm.worker.network.KernelException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Holds an object, such as the data plane, that network plugin calls need but the starting daemon
 * has yet to create. Calls wait at most 5 s, because they delay Docker Engine's start.
 */
final class AwaitedStartupDependency<T> {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private volatile CompletableFuture<T> value = new CompletableFuture<>();

  void set(T there) {
    become(CompletableFuture.completedFuture(there));
  }

  void fail(String why) {
    become(CompletableFuture.failedFuture(new KernelException(why)));
  }

  private synchronized void become(CompletableFuture<T> next) {
    CompletableFuture<T> before = value;
    value = next;
    var _ =
        next.whenComplete((there, why) -> {
          if (why == null) {
            before.complete(there);
          } else {
            before.completeExceptionally(why);
          }
        });
  }

  Optional<T> getIfPresent() {
    CompletableFuture<T> now = value;
    return now.isDone() && !now.isCompletedExceptionally()
        ? Optional.of(now.join())
        : Optional.empty();
  }

  T await() throws KernelException {
    try {
      return value.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new KernelException(Reason.of(e));
    } catch (TimeoutException e) {
      throw new KernelException("the swarm daemon of this node is still starting: try again");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KernelException("the swarm daemon of this node is stopping");
    }
  }
}
