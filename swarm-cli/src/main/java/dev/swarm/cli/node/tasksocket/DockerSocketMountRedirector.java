package dev.swarm.cli.node.tasksocket;

import dev.swarm.core.port.Reason;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.ForwardingEngine;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Wraps the container engine so that a task that mounts the Docker socket gets the daemon's API
 * socket ({@link TaskApiSocketFile}) instead. The stored task does not change.
 */
public final class DockerSocketMountRedirector extends ForwardingEngine {
  /** A container label. The value {@code false} gives the container the engine's own socket. */
  static final String LABEL = "dev.swarm.task-socket";

  private final TaskApiSocketFile socket;

  public DockerSocketMountRedirector(Engine engine, TaskApiSocketFile socket) {
    super(engine);
    this.socket = socket;
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    return withSocket(task, redirected -> super.prepare(redirected, dependencies));
  }

  /**
   * Starts the task, with its Docker socket mount redirected to the daemon's API socket. This
   * repeats the redirection of {@link #prepare}, because the engine resolves mounts at start.
   */
  @Override
  public CompletionStage<Unit> start(Task task) {
    return withSocket(task, super::start);
  }

  private CompletionStage<Unit> withSocket(Task task, Function<Task, CompletionStage<Unit>> call) {
    ContainerSpec container = task.getSpec().getContainer();
    if (container.getMountsList().stream().noneMatch(this::isEngineSocket)
        || container.getLabelsOrDefault(LABEL, "").equalsIgnoreCase("false")) {
      return call.apply(task);
    }
    try {
      socket.copyPermissions();
    } catch (IOException e) {
      // After a boot or a restart, tasks are resumed before the daemon or the engine listens.
      return CompletableFuture.failedFuture(
          EngineException.away(
              "waiting for the Docker API socket that this task mounts: " + Reason.of(e), e));
    }
    Task.Builder redirected = task.toBuilder();
    for (Mount.Builder mount :
        redirected.getSpecBuilder().getContainerBuilder().getMountsBuilderList()) {
      if (isEngineSocket(mount.build())) {
        mount.setSource(socket.path().toString());
      }
    }
    return call.apply(redirected.build());
  }

  private boolean isEngineSocket(Mount mount) {
    return mount.getType() == Mount.Type.BIND && socket.replaces(mount.getSource());
  }
}
