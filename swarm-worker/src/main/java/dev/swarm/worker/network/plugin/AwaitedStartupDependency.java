package dev.swarm.worker.network.plugin;

import dev.swarm.core.port.Reason;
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
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private volatile CompletableFuture<T> value = new CompletableFuture<>();

  synchronized void set(T there) {
    if (!value.complete(there)) {
      value = CompletableFuture.completedFuture(there);
    }
  }

  Optional<T> getIfPresent() {
    CompletableFuture<T> now = value;
    return now.isDone() ? Optional.of(now.join()) : Optional.empty();
  }

  T await() throws KernelException {
    try {
      return value.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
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
