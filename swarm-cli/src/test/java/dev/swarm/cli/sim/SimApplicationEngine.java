package dev.swarm.cli.sim;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.StringValue;
import dev.swarm.core.constraint.ApplicationVersion;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.TaskReason;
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
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * The engine inside one process of an application, whose tasks end with that process. A task's
 * payload is the first version that can read it, and the engine checks that it gets no newer one.
 */
final class SimApplicationEngine implements Engine {
  static final String RUNTIME = "shard";

  private final Simulation simulation;
  private final SimWorkerHost host;
  private final long version;
  private final Map<String, Task> running = new TreeMap<>();

  SimApplicationEngine(Simulation simulation, SimWorkerHost host, long version) {
    this.simulation = simulation;
    this.host = host;
    this.version = version;
  }

  static long payload(Task task) {
    try {
      return Long.parseLong(
          task.getSpec().getGeneric().getPayload().unpack(StringValue.class).getValue());
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  long version() {
    return version;
  }

  List<Task> running() {
    return List.copyOf(running.values());
  }

  @Override
  public boolean runs(TaskSpec spec) {
    return spec.getGeneric().getKind().equals(RUNTIME);
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    var engine = EngineDescription.newBuilder().addPlugins(ApplicationVersion.plugin(version));
    engine.addPluginsBuilder().setType(Node.RUNTIME_PLUGIN).setName(RUNTIME);
    return CompletableFuture.completedStage(
        new EngineOffer(
            Platform.getDefaultInstance(), Resources.getDefaultInstance(), engine.build()));
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    checkReadable(task);
    return CompletableFuture.completedStage(Unit.NONE);
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    checkReadable(task);
    running.put(task.getId(), task);
    return CompletableFuture.completedStage(Unit.NONE);
  }

  private void checkReadable(Task task) {
    if (payload(task) > version) {
      simulation.reportViolation(
          "%s has version %d, but gets task %s of version %d"
              .formatted(host, version, task.getId(), payload(task)));
    }
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    return running.containsKey(task.getId())
        ? new CompletableFuture<>()
        : CompletableFuture.failedStage(new EngineException(TaskReason.ENGINE_RESTARTED_SUFFIX));
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    return remove(task.getId()).thenApply(_ -> Unit.NONE);
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    running.remove(taskId);
    return CompletableFuture.allOf();
  }

  @Override
  public void logs(Task task, LogOptions options, Flow.Subscriber<LogMessage> subscriber) {}

  @Override
  public CompletionStage<List<String>> list() {
    return CompletableFuture.completedStage(List.copyOf(running.keySet()));
  }

  @Override
  public void close() {}
}
