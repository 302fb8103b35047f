package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import docker.swarmkit.v1.Task;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Applies the swarm's log limit, unless the engine has its own log settings. An engine shows those
 * only in the containers that it creates. Thread-safe.
 */
final class TaskLogLimiter {
  private static final String DRIVER = "json-file";
  private static final int FILES = 5;
  private static final long PROBE_SECONDS_MAX = 2;

  /** Less than a fifth, because a file grows past its size by one message. */
  private static final int FILE_PERCENT = 19;

  private final EngineApi api;
  private volatile Optional<Boolean> engineHasSettings = Optional.empty();

  /** Of the tasks that start together, only the first creates its container twice. */
  private final ReentrantLock probing = new ReentrantLock();

  TaskLogLimiter(EngineApi api) {
    this.api = api;
  }

  /** The settings change only when the engine restarts. */
  void engineReconnected() {
    engineHasSettings = Optional.empty();
  }

  /** Returns the ID of the task's new container. May call {@code create} twice. */
  String create(Task task, Function<Task, String> create) {
    if (task.getLogLimitBytes() <= 0 || task.hasLogDriver()) {
      return create.apply(task);
    }
    boolean locked = engineHasSettings.isEmpty() && awaitProbe();
    boolean own;
    try {
      Optional<Boolean> known = engineHasSettings;
      own = known.orElse(false);
      if (known.isEmpty()) {
        String id = create.apply(task);
        JsonNode log = api.get("/containers/" + id + "/json").at("/HostConfig/LogConfig");
        own = !log.path("Type").asText().equals(DRIVER) || !log.path("Config").isEmpty();
        engineHasSettings = Optional.of(own);
        if (own) {
          return id;
        }
        api.delete("/containers/" + id + "?v=1");
      }
    } finally {
      if (locked) {
        probing.unlock();
      }
    }
    if (own) {
      return create.apply(task);
    }
    Task.Builder limited = task.toBuilder();
    limited
        .getLogDriverBuilder()
        .setName(DRIVER)
        .putOptions("max-size", Long.toString(task.getLogLimitBytes() / 100 * FILE_PERCENT))
        .putOptions("max-file", Integer.toString(FILES));
    return create.apply(limited.build());
  }

  /** Returns whether this thread has the lock. Another task's probe may hang on a mount. */
  private boolean awaitProbe() {
    try {
      return probing.tryLock(PROBE_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
