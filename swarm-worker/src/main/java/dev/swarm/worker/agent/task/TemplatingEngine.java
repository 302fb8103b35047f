package dev.swarm.worker.agent.task;

import dev.swarm.core.base.template.TaskContext;
import dev.swarm.core.base.template.TemplateError;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.Task;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * An engine decorator that renders a task's templates before the task is prepared or started. Does
 * not close the wrapped engine. Thread-safe.
 */
public final class TemplatingEngine extends ForwardingEngine {
  private final Supplier<String> hostname;

  /** Remembered, so that later calls to the engine cannot overtake a task's start. */
  private volatile Platform knownPlatform = Platform.getDefaultInstance();

  public TemplatingEngine(Engine engine, Supplier<String> hostname) {
    super(engine);
    this.hostname = hostname;
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    return rendered(
        task,
        RenderedSecretsAndConfigs.isTemplated(task, dependencies),
        (context, expanded) ->
            super.prepare(
                expanded, new RenderedSecretsAndConfigs(expanded, context, dependencies)));
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    return rendered(task, false, (context, expanded) -> super.start(expanded));
  }

  private <T> CompletionStage<T> rendered(
      Task task, boolean withPayloads, BiFunction<TaskContext, Task, CompletionStage<T>> next) {
    CompletionStage<Platform> platform =
        knownPlatform.getOs().isEmpty()
                && (withPayloads || TaskContext.isTemplated(task.getSpec().getContainer()))
            ? describe().thenApply(this::rememberPlatform)
            : CompletableFuture.completedFuture(knownPlatform);
    return platform.thenCompose(known -> {
      TaskContext context = TaskContext.of(task, hostname.get(), known);
      return next.apply(context, expanded(task, context));
    });
  }

  private Platform rememberPlatform(EngineOffer offer) {
    knownPlatform = offer.platform();
    return offer.platform();
  }

  private static Task expanded(Task task, TaskContext context) {
    if (!TaskContext.isTemplated(task.getSpec().getContainer())) {
      return task;
    }
    Task.Builder next = task.toBuilder();
    try {
      next.getSpecBuilder().setContainer(context.expand(task.getSpec().getContainer()));
    } catch (TemplateError e) {
      throw new EngineException(String.valueOf(e.getMessage()), e);
    }
    return next.build();
  }

  @Override
  public void close() {}

  @Override
  public CompletionStage<EngineOffer> describe() {
    return super.describe()
        .thenApply(offer ->
            new EngineOffer(
                offer.platform(),
                offer.resources(),
                offer.engine().toBuilder().addPlugins(TaskContext.INSTANCE_PLUGIN).build()));
  }
}
