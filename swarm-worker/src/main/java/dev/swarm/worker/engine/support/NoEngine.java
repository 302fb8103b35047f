package dev.swarm.worker.engine.support;

import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/** An engine that runs no tasks, for example on a manager-only node. */
public final class NoEngine implements Engine {
  private final String version;

  public NoEngine(String version) {
    this.version = version;
  }

  @Override
  public boolean runs(TaskSpec spec) {
    return false;
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    return CompletableFuture.completedFuture(
        new EngineOffer(
            Platform.newBuilder()
                .setOs("linux")
                .setArchitecture(System.getProperty("os.arch", "amd64"))
                .build(),
            Resources.getDefaultInstance(),
            EngineDescription.newBuilder()
                .setEngineVersion(version)
                // Without any runtime entry, the scheduler would assume that containers can run.
                .addPlugins(PluginDescription.newBuilder().setType("Runtime").setName("none"))
                .build()));
  }

  private static <T> CompletionStage<T> nothing() {
    return CompletableFuture.failedFuture(
        new EngineException(
            "this node runs no tasks because neither a Docker Engine nor the process runtime is"
                + " configured"));
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    return nothing();
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    return nothing();
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    return nothing();
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    return nothing();
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void logs(Task task, LogOptions options, Flow.Subscriber<LogMessage> subscriber) {
    subscriber.onError(
        new EngineException(
            "this node runs no tasks because neither a Docker Engine nor the process runtime is"
                + " configured"));
  }

  @Override
  public CompletionStage<List<String>> list() {
    return CompletableFuture.completedFuture(List.of());
  }

  @Override
  public void close() {}
}
