package dev.swarm.compose.build;

import dev.swarm.host.NodeThreads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.BiPredicate;

/** Runs one step for each of a project's services, several at a time. */
public final class ConcurrentSteps {
  public static final int RUNNING_MAX = 4;

  public interface Step {
    String run(String service) throws IOException;
  }

  private ConcurrentSteps() {}

  /**
   * Returns the results by service. After a failure, the running steps end and no other starts.
   *
   * @param follows whether a service must wait for another, which is earlier in the list
   */
  public static Map<String, String> run(
      List<String> services, BiPredicate<String, String> follows, Step step) throws IOException {
    Map<String, String> results = new HashMap<>();
    List<String> unfinished = new ArrayList<>(services);
    Map<Future<String>, String> running = new HashMap<>();
    ExecutorService threads = NodeThreads.executor("swarm-compose");
    var ended = new ExecutorCompletionService<String>(threads);
    try {
      while (!unfinished.isEmpty()) {
        for (int i = 0; i < unfinished.size() && running.size() < RUNNING_MAX; i++) {
          String service = unfinished.get(i);
          if (!running.containsValue(service)
              && unfinished.stream()
                  .limit(i)
                  .noneMatch(earlier -> follows.test(service, earlier))) {
            running.put(ended.submit(() -> step.run(service)), service);
          }
        }
        Future<String> result = ended.take();
        String service = Objects.requireNonNull(running.remove(result));
        results.put(service, result.get());
        unfinished.remove(service);
      }
      return results;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // closing the executor then interrupts the steps
      throw new InterruptedIOException("the deploy was interrupted");
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        case null, default -> throw new IllegalStateException(e);
      }
    } finally {
      threads.close();
    }
  }
}
