package dev.swarm.cli.daemon.tasksocket;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Wraps the container engine so that a task that mounts the Docker socket gets the daemon's API
 * socket ({@link TaskApiSocketFile}) instead, or the read-only one if it has the label {@link
 * ReadOnlySocket}. The stored task does not change.
 */
public final class DockerSocketMountRedirector extends ForwardingEngine {
  private final TaskApiSocketFile full;
  private final UnrestrictedSockets unrestricted;

  public DockerSocketMountRedirector(
      Engine engine, TaskApiSocketFile full, UnrestrictedSockets unrestricted) {
    super(engine);
    this.full = full;
    this.unrestricted = unrestricted;
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    return super.describe()
        .thenApply(offer ->
            new EngineOffer(
                offer.platform(),
                offer.resources(),
                offer.engine().toBuilder().addPlugins(ReadOnlySocket.PLUGIN).build()));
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
    boolean readOnly = ReadOnlySocket.isSet(task.getServiceAnnotations(), task.getSpec());
    if (!readOnly
        && (container.getMountsList().stream().noneMatch(this::isEngineSocket)
            || ReadOnlySocket.optsOut(container))) {
      return call.apply(task);
    }
    TaskApiSocketFile socket = readOnly ? full.readOnly() : full;
    Task.Builder redirected = task.toBuilder();
    try {
      socket.copyPermissions();
      if (readOnly) {
        requireNoOtherAccess(task);
        // Without this confirmation, the engine rejects the task.
        redirected.getAnnotationsBuilder().putLabels(ReadOnlySocket.LABEL, ReadOnlySocket.VALUE);
      }
    } catch (EngineException e) {
      return CompletableFuture.failedFuture(e);
    } catch (IOException e) {
      // After a boot or a restart, tasks are resumed before the daemon or the engine listens.
      return CompletableFuture.failedFuture(
          EngineException.away(
              "waiting for the Docker API socket that this task mounts: " + Reason.of(e), e));
    }
    for (Mount.Builder mount :
        redirected.getSpecBuilder().getContainerBuilder().getMountsBuilderList()) {
      if (isEngineSocket(mount.build())) {
        mount.setSource(socket.path().toString());
      }
    }
    return call.apply(redirected.build());
  }

  private void requireNoOtherAccess(Task task) throws IOException {
    Optional<String> problem = ReadOnlySocket.problem(task.getServiceAnnotations(), task.getSpec());
    if (problem.isPresent()) {
      throw new EngineException(problem.get());
    }
    for (Mount mount : task.getSpec().getContainer().getMountsList()) {
      Optional<String> path = ReadOnlySocket.hostPath(mount).filter(_ -> !isEngineSocket(mount));
      if (path.isPresent() && unrestricted.areReachedThrough(path.get())) {
        throw new EngineException(ReadOnlySocket.refusalOfMount(path.get()));
      }
    }
  }

  private boolean isEngineSocket(Mount mount) {
    return mount.getType() == Mount.Type.BIND && full.replaces(mount.getSource());
  }
}
