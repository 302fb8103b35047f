package dev.swarm.worker.engine.support;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.v1.ExecStart;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.ImageStore;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.TaskCommand;
import dev.swarm.worker.engine.TaskThreads;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.UsageReading;
import dev.swarm.worker.engine.VolumeStore;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/** Base class for decorators: forwards every call to another engine. */
public abstract class ForwardingEngine implements ExtendedEngine, TaskThreads.Decorator {
  private final Engine engine;

  protected ForwardingEngine(Engine engine) {
    this.engine = engine;
  }

  @Override
  public final Engine delegate() {
    return engine;
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    return engine.prepare(task, dependencies);
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    return engine.start(task);
  }

  @Override
  public boolean runs(TaskSpec spec) {
    return engine.runs(spec);
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    return engine.describe();
  }

  @Override
  public void whenOfferChanges(Runnable changed) {
    engine.whenOfferChanges(changed);
  }

  @Override
  public CompletionStage<TaskCommand> exec(Task task, ExecStart start) {
    return engine.exec(task, start);
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    return engine.await(task);
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    return engine.stop(task);
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    return engine.remove(taskId);
  }

  @Override
  public CompletionStage<Void> logAvailable(Task task) {
    return engine.logAvailable(task);
  }

  @Override
  public void logs(Task task, LogOptions options, Flow.Subscriber<LogMessage> subscriber) {
    engine.logs(task, options, subscriber);
  }

  @Override
  public CompletionStage<Map<String, UsageReading>> usage(List<Task> tasks) {
    return engine.usage(tasks);
  }

  @Override
  public CompletionStage<Map<String, String>> health(List<Task> tasks) {
    return engine.health(tasks);
  }

  @Override
  public CompletionStage<Optional<Set<Integer>>> acceptedPorts(
      Task from, List<Ipv4> addresses, Set<Integer> ports) {
    return ExtendedEngine.acceptedPortsOf(engine, from, addresses, ports);
  }

  @Override
  public Optional<ImageStore> images() {
    return engine.images();
  }

  @Override
  public Optional<VolumeStore> volumes() {
    return engine.volumes();
  }

  @Override
  public void reportMountWaits(MountWaits waits) {
    ExtendedEngine.reportMountWaitsOf(engine, waits);
  }

  @Override
  public CompletionStage<LogCondition> logCondition(Task task) {
    return ExtendedEngine.logConditionOf(engine, task);
  }

  @Override
  public Optional<CsiHost> csi() {
    return ExtendedEngine.csiOf(engine);
  }

  @Override
  public CompletionStage<List<String>> list() {
    return engine.list();
  }

  @Override
  public void close() {
    engine.close();
  }
}
