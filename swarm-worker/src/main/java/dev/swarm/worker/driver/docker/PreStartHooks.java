package dev.swarm.worker.driver.docker;

import static dev.swarm.core.model.spec.LifecycleHooks.PRE_START;

import dev.swarm.core.model.TaskPhrase;
import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.Task;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Runs the containers of a task's {@code pre_start} hooks, which its preparation has created. Their
 * states record the progress for a restarted daemon. Blocks. Thread-safe.
 */
record PreStartHooks(EngineApi api, TaskContainerClient containers) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final int LOG_LINES_MAX = 10;

  static boolean anyIn(Task task) {
    return !names(task).isEmpty();
  }

  private static List<String> names(Task task) {
    return IntStream.range(0, PRE_START.in(task.getSpec().getContainer()).size())
        .mapToObj(index -> PreStartRequest.name(task, index))
        .toList();
  }

  /** Returns once every hook has succeeded. A failed hook's container stays, with its log. */
  void run(Task task, TaskHandle handle) {
    List<String> names = names(task);
    for (int index = 0; index < names.size(); index++) {
      String hook = PRE_START.describe(index);
      InspectedContainer container = start(task, names.get(index), hook, handle);
      while (container.isRunning() && !TaskHandle.isDoneWithin(handle.cancelled, POLL_INTERVAL)) {
        container = require(names.get(index), hook);
      }
      if (handle.cancelled.isDone()) {
        throw unfinished(hook);
      }
      if (!container.exitedWith(0)) {
        int code = container.inspected().at("/State/ExitCode").asInt();
        throw HookOutput.failure(task, container, hook, code, log(container));
      }
    }
  }

  private InspectedContainer start(Task task, String name, String hook, TaskHandle handle) {
    handle.starting.lock();
    try {
      InspectedContainer container = require(name, hook);
      if (!container.isNew() || handle.cancelled.isDone()) {
        return container;
      }
      try {
        containers.start(container.id());
      } catch (ApiException e) {
        throw e.isUnanswered()
            ? e
            : HookOutput.failure(
                task,
                container,
                hook,
                require(name, hook).inspected().at("/State/ExitCode").asInt(),
                e.text());
      }
      return require(name, hook);
    } finally {
      handle.starting.unlock();
    }
  }

  private InspectedContainer require(String name, String hook) {
    return find(name).orElseThrow(() -> unfinished(hook));
  }

  /** Bypasses the task client, which would take the container's volumes for the task's. */
  private Optional<InspectedContainer> find(String name) {
    return api.find("/containers/" + EngineApi.escape(name) + "/json").map(InspectedContainer::new);
  }

  private static EngineException unfinished(String hook) {
    return new EngineException(TaskPhrase.HOOK_UNFINISHED.text(hook));
  }

  private String log(InspectedContainer container) {
    String path =
        "/containers/%s/logs?stdout=1&stderr=1&tail=%d".formatted(container.id(), LOG_LINES_MAX);
    try (EngineApi.Followed log = api.follow(path)) {
      return HookOutput.read(new BufferedInputStream(log.body()));
    } catch (ApiException | IOException e) {
      return ""; // not every log driver can be read
    }
  }

  /** Stops the hook that is running, if any. */
  void stop(Task task) {
    for (String name : names(task)) {
      find(name)
          .filter(InspectedContainer::isRunning)
          .ifPresent(container -> containers.stop(task, container.id()));
    }
  }

  /** Removes the hooks' containers. The task's container must exist, to keep shared volumes. */
  void remove(Task task) {
    for (String name : names(task)) {
      find(name).ifPresent(container -> api.delete("/containers/" + container.id() + "?v=1"));
    }
  }
}
