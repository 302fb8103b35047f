package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.api.Privilege;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.spec.LifecycleHook;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.core.model.spec.StopGrace;
import dev.swarm.host.Timeouts;
import dev.swarm.worker.driver.docker.HookProgress.Position;
import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@code post_start} and {@code pre_stop} hooks in a task's container, in their order and
 * once for each container. A failed hook ends its list. Blocks. Thread-safe.
 */
record ExecHooks(
    EngineApi api,
    Executor executor,
    TaskContainerClient containers,
    AllowedPrivileges privileges,
    HookProgress progress) {
  private static final Logger LOG = LoggerFactory.getLogger(ExecHooks.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** A shell's exit code for a command that it cannot start. */
  private static final int CANNOT_RUN = 126;

  /** Throws if a hook fails, unless the container has ended: its own exit explains more. */
  void postStart(Task task, String containerId, TaskHandle handle) {
    try {
      runAll(task, LifecycleHooks.POST_START, containerId, handle, handle.cancelled);
    } catch (ApiException | EngineException e) {
      InspectedContainer container = containers.inspect(containerId);
      if (!container.isRunning()) {
        return;
      }
      // A backup pauses a volume's writers, and the engine starts no command meanwhile.
      if (container.inspected().at("/State/Paused").asBoolean()) {
        throw EngineException.notYet("the post_start hooks wait while the container is paused");
      }
      throw e;
    }
  }

  /** Returns within {@link StopGrace#forHooks}. The container must stop whatever a hook does. */
  void preStop(Task task, String containerId, TaskHandle handle) {
    Duration limit = StopGrace.forHooks(task.getSpec());
    if (limit.isZero()) {
      return;
    }
    CompletableFuture<Boolean> inTime = new CompletableFuture<>();
    var _ = Timeouts.completeAfter(inTime, false, limit.toMillis(), TimeUnit.MILLISECONDS);
    executor.execute(() -> {
      try {
        if (containers.inspect(containerId).isRunning()) {
          runAll(task, LifecycleHooks.PRE_STOP, containerId, handle, inTime);
        }
      } catch (ApiException e) {
        LOG.warn("task {}: cannot run its pre_stop hooks: {}", task.getId(), e.getMessage());
      } catch (EngineException e) {
        // The text after the colon may quote the hook's command.
        LOG.warn("task {}: {}", task.getId(), Reason.of(e).replaceFirst("(?s): .*", ""));
      } finally {
        inTime.complete(true);
      }
    });
    inTime.join();
  }

  private void runAll(
      Task task,
      LifecycleHooks phase,
      String containerId,
      TaskHandle handle,
      CompletableFuture<?> abort) {
    List<LifecycleHook> hooks = phase.in(task.getSpec().getContainer());
    if (hooks.isEmpty()) {
      return;
    }
    handle.hooks.lock();
    try {
      Position at = progress.of(task.getId(), phase, containerId);
      while (at.index() < hooks.size()) {
        String name = phase.describe(at.index());
        requireNotAborted(name, abort);
        if (at.execId().isEmpty()) {
          at = new Position(at.index(), create(name, hooks.get(at.index()), containerId));
          progress.put(task.getId(), phase, containerId, at);
        }
        run(task, containerId, name, at.execId(), abort);
        at = new Position(at.index() + 1, "");
        progress.put(task.getId(), phase, containerId, at);
      }
    } finally {
      handle.hooks.unlock();
    }
  }

  private String create(String name, LifecycleHook hook, String containerId) {
    // An earlier run of the daemon may have allowed the task.
    if (hook.privileged() && !privileges.allowed().contains(Privilege.PRIVILEGED)) {
      throw new EngineException(
          "hook %s is privileged, which this node does not allow".formatted(name));
    }
    ObjectNode request = EngineApi.JSON.createObjectNode();
    ContainerCreateRequest.strings(request, "Cmd", hook.command());
    ContainerCreateRequest.strings(request, "Env", hook.environment());
    ContainerCreateRequest.text(request, "User", hook.user());
    ContainerCreateRequest.text(request, "WorkingDir", hook.workingDir());
    ContainerCreateRequest.flag(request, "Privileged", hook.privileged());
    return api.post("/containers/" + containerId + "/exec", request).path("Id").asText();
  }

  /** Starts the exec instance unless an earlier attempt has, and waits for its success. */
  private void run(
      Task task, String containerId, String name, String execId, CompletableFuture<?> abort) {
    JsonNode state = inspect(name, execId);
    boolean hasStarted =
        state.path("Running").asBoolean()
            || state.path("Pid").asLong() > 0
            || state.path("ExitCode").asInt() != 0;
    if (!hasStarted) {
      start(task, containerId, name, execId);
    }
    for (state = inspect(name, execId);
        state.path("Running").asBoolean();
        state = inspect(name, execId)) {
      requireNotAborted(name, abort);
      var _ = TaskHandle.isDoneWithin(abort, POLL_INTERVAL);
    }
    if (!state.path("ExitCode").isNumber()) {
      throw new EngineException(TaskPhrase.HOOK_UNFINISHED.text(name));
    }
    int code = state.path("ExitCode").asInt();
    if (code != 0) {
      throw new EngineException(TaskPhrase.HOOK_EXITED.text(name, code, "its output is not kept"));
    }
  }

  /** The engine forgets an exec instance in a restart, and some minutes after its end. */
  private JsonNode inspect(String name, String execId) {
    Optional<JsonNode> state = api.find("/exec/" + execId + "/json");
    return state.orElseThrow(() -> new EngineException(TaskPhrase.HOOK_UNFINISHED.text(name)));
  }

  /**
   * The command is detached, so its output is lost. If this daemon ended while it was attached, the
   * engine would close the command's streams, and record a failure.
   */
  private void start(Task task, String containerId, String name, String execId) {
    try {
      api.post("/exec/" + execId + "/start", EngineApi.JSON.createObjectNode().put("Detach", true));
    } catch (ApiException e) {
      if (e.isUnanswered()) {
        throw e;
      }
      int code = inspect(name, execId).path("ExitCode").asInt(CANNOT_RUN);
      throw HookOutput.failure(task, containers.inspect(containerId), name, code, e.text());
    }
  }

  private static void requireNotAborted(String name, CompletableFuture<?> abort) {
    if (abort.isDone()) {
      throw new EngineException(TaskPhrase.HOOK_UNFINISHED.text(name));
    }
  }
}
