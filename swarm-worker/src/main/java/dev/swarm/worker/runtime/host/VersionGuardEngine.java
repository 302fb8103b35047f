package dev.swarm.worker.runtime.host;

import dev.swarm.core.base.constraint.ApplicationVersion;
import dev.swarm.core.model.TaskReason;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.Task;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Keeps the tasks of a newer application version from an engine. A copy that was rolled back still
 * has such assignments until the managers learn its version.
 */
public final class VersionGuardEngine extends ForwardingEngine {
  private final long version;

  public VersionGuardEngine(Engine engine, long version) {
    super(engine);
    this.version = version;
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    return isTooNew(task)
        ? CompletableFuture.completedFuture(Unit.NONE)
        : super.prepare(task, dependencies);
  }

  /** The managers replace a task with this error at once, and do not count it as failed. */
  @Override
  public CompletionStage<Unit> start(Task task) {
    return isTooNew(task)
        ? CompletableFuture.failedFuture(new EngineException(TaskReason.HANDED_OVER_ERROR))
        : super.start(task);
  }

  private boolean isTooNew(Task task) {
    return ApplicationVersion.requiredBy(task.getSpec()) > version;
  }
}
