package dev.swarm.worker.scripted;

import com.google.protobuf.ByteString;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ExtendedEngine;
import dev.swarm.worker.engine.support.MountWaits;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.VolumeDescription;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Supplier;

/** A fake engine with in-memory containers, whose operations take virtual time. */
public final class ScriptedEngine implements ExtendedEngine {
  public static final class FakeContainer {
    public boolean running;
    public int exitCode;
    public final CompletableFuture<Void> started = new CompletableFuture<>();
    public final CompletableFuture<Void> ended = new CompletableFuture<>();
  }

  private final VirtualTime loop;
  // Counts stops per task, so that a stop cancels an earlier prepare or start.
  private final TreeMap<String, Integer> stops = new TreeMap<>();
  public final TreeMap<String, FakeContainer> boxes = new TreeMap<>();
  public String version = "1";
  public final List<PluginDescription> plugins = new ArrayList<>();
  public String prepareFails = "";
  public String prepareWaits = "";
  public String startFails = "";

  /** The error of a started container that keeps running without being healthy. */
  public String startWaits = "";

  public boolean stopFails;
  public boolean removeFails;
  public long stopMillis = 20;
  public long removeMillis = 10;

  /** Whether to simulate an unreachable engine. */
  public boolean away;

  /** Whether an unreachable engine still has a description, as Docker Engine has. */
  public boolean describesWhileAway;

  public final List<VolumeDescription> volumes = new ArrayList<>();
  private CompletableFuture<Exit> connection = new CompletableFuture<>();
  private Runnable changed = () -> {};
  private boolean reportsAway;
  public long prepareMillis = 100;
  public int starts;

  /** The task whose start and stop wait for {@link #fileServer}. */
  public String hangingTask = "";

  public final CompletableFuture<Void> fileServer = new CompletableFuture<>();
  private Optional<MountWaits> mountWaits = Optional.empty();

  /** The peak number of running containers. */
  public long mostConcurrent;

  public int calls;

  public int lines = 3;

  /** The error with which a log ends after its lines; empty for a normal end. */
  public String logFails = "";

  /** The time from a container's start to its first passed health check. */
  public long healthMillis;

  public ScriptedEngine(VirtualTime loop) {
    this.loop = loop;
  }

  @Override
  public boolean runs(TaskSpec spec) {
    return true;
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    return away && describesWhileAway
        ? CompletableFuture.completedFuture(offer())
        : after(1, () -> reportsAway ? offer().away() : offer());
  }

  private EngineOffer offer() {
    return new EngineOffer(
        Platform.getDefaultInstance(),
        Resources.getDefaultInstance(),
        EngineDescription.newBuilder()
            .setEngineVersion(version)
            .addAllPlugins(plugins)
            .addAllVolumes(volumes)
            .build());
  }

  /** Makes the engine unreachable, also for the calls that wait for an exit. */
  public void disconnect() {
    away = true;
    connection.completeExceptionally(
        EngineException.away("the engine cannot be reached", new IOException()));
  }

  @Override
  public void whenOfferChanges(Runnable changed) {
    this.changed = changed;
  }

  /** Changes only the description, like an engine that hangs: no pending call fails. */
  public void reportAway(boolean down) {
    reportsAway = down;
    changed.run();
  }

  public void restartAs(String newVersion) {
    version = newVersion;
    changed.run();
  }

  @Override
  public CompletionStage<Unit> prepare(Task task, Dependencies dependencies) {
    calls++;
    int asked = stopsOf(task.getId());
    return after(
            prepareMillis,
            () -> {
              refuseIfStopped(task, asked);
              if (!prepareWaits.isEmpty()) {
                throw EngineException.notYet(prepareWaits);
              }
              if (!prepareFails.isEmpty()) {
                throw new EngineException(prepareFails);
              }
              return boxes.computeIfAbsent(task.getId(), id -> new FakeContainer());
            })
        .thenApply(fakeContainer -> Unit.NONE);
  }

  @Override
  public void reportMountWaits(MountWaits waits) {
    mountWaits = Optional.of(waits);
  }

  private boolean hangs(Task task) {
    return task.getId().equals(hangingTask) && !fileServer.isDone();
  }

  private CompletionStage<Void> awaitMount(Task task) {
    MountWaits.Call call = mountWaits.orElseThrow().begin(task.getId(), "volume media");
    return fileServer.thenRun(() -> call.end(true));
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    if (hangs(task)) {
      return awaitMount(task).thenCompose(_ -> start(task));
    }
    calls++;
    int asked = stopsOf(task.getId());
    return after(
            50,
            () -> {
              refuseIfStopped(task, asked);
              if (!startFails.isEmpty()) {
                throw new EngineException(startFails);
              }
              FakeContainer fakeContainer = box(task);
              if (!fakeContainer.running && !fakeContainer.ended.isDone()) {
                fakeContainer.running = true;
                starts++;
                fakeContainer.started.complete(null);
                mostConcurrent =
                    Math.max(
                        mostConcurrent, boxes.values().stream().filter(one -> one.running).count());
              }
              if (!startWaits.isEmpty()) {
                throw EngineException.notYet(startWaits);
              }
              return unit(task, fakeContainer);
            })
        .thenCompose(unit ->
            healthMillis == 0
                ? CompletableFuture.completedFuture(unit)
                : after(healthMillis, () -> unit));
  }

  @Override
  public CompletionStage<Void> logAvailable(Task task) {
    FakeContainer container = boxes.get(task.getId());
    return container == null ? new CompletableFuture<>() : container.started;
  }

  @Override
  public CompletionStage<Exit> await(Task task) {
    calls++;
    FakeContainer fakeContainer = boxes.get(task.getId());
    if (!away && connection.isDone()) {
      connection = new CompletableFuture<>();
    }
    return fakeContainer == null
        ? CompletableFuture.failedFuture(new EngineException("the container is gone"))
        : connection.applyToEither(
            fakeContainer.ended.thenApply(done -> Exit.of(unit(task, fakeContainer), "")),
            exit -> exit);
  }

  @Override
  public CompletionStage<Unit> stop(Task task) {
    if (hangs(task)) {
      return awaitMount(task).thenCompose(_ -> stop(task));
    }
    calls++;
    stops.merge(task.getId(), 1, Integer::sum);
    return after(
        stopMillis,
        () -> {
          if (stopFails) {
            throw new EngineException("the engine is away");
          }
          FakeContainer fakeContainer = boxes.get(task.getId());
          if (fakeContainer == null) {
            return Unit.NONE;
          }
          exit(task.getId(), 137);
          return unit(task, fakeContainer);
        });
  }

  @Override
  public CompletionStage<Void> remove(String taskId) {
    calls++;
    stops.merge(taskId, 1, Integer::sum);
    return after(
            removeMillis,
            () -> {
              if (removeFails) {
                throw new EngineException("the container cannot be removed");
              }
              exit(taskId, 137);
              boxes.remove(taskId);
              return true;
            })
        .thenApply(done -> null);
  }

  @Override
  public void logs(Task task, LogOptions options, Flow.Subscriber<LogMessage> subscriber) {
    subscriber.onSubscribe(
        new Flow.Subscription() {
          private int sent = options.tail() < 0 ? 0 : (int) Math.max(0, lines - options.tail());

          @Override
          public void request(long n) {
            for (long i = 0; i < n && sent < lines; i++) {
              sent++;
              subscriber.onNext(
                  LogMessage.newBuilder().setData(ByteString.copyFromUtf8("line " + sent)).build());
            }
            if (sent == lines && !options.follow()) {
              sent++;
              if (logFails.isEmpty()) {
                subscriber.onComplete();
              } else {
                subscriber.onError(new EngineException(logFails));
              }
            }
          }

          @Override
          public void cancel() {}
        });
  }

  @Override
  public CompletionStage<List<String>> list() {
    return after(1, () -> List.copyOf(boxes.keySet()));
  }

  @Override
  public void close() {}

  public boolean isRunning(String taskId) {
    FakeContainer fakeContainer = boxes.get(taskId);
    return fakeContainer != null && fakeContainer.running;
  }

  public void exit(String taskId, int code) {
    FakeContainer fakeContainer = boxes.get(taskId);
    if (fakeContainer != null && fakeContainer.running) {
      fakeContainer.running = false;
      fakeContainer.exitCode = code;
      fakeContainer.ended.complete(null);
    }
  }

  /** Ends the wait for a container's exit with an error, as the end of a sidecar's owner does. */
  public void endWith(String taskId, String error) {
    FakeContainer fakeContainer = boxes.get(taskId);
    if (fakeContainer != null) {
      fakeContainer.running = false;
      fakeContainer.ended.completeExceptionally(new EngineException(error));
    }
  }

  private int stopsOf(String taskId) {
    return stops.getOrDefault(taskId, 0);
  }

  private void refuseIfStopped(Task task, int stopsBefore) {
    if (stopsOf(task.getId()) != stopsBefore) {
      throw new EngineException("the task was stopped");
    }
  }

  private FakeContainer box(Task task) {
    FakeContainer fakeContainer = boxes.get(task.getId());
    if (fakeContainer == null) {
      throw new EngineException("the container is gone");
    }
    return fakeContainer;
  }

  private static Unit unit(Task task, FakeContainer fakeContainer) {
    return new Unit(
        ContainerStatus.newBuilder()
            .setContainerId("box-" + task.getId())
            .setExitCode(fakeContainer.exitCode)
            .build(),
        List.of());
  }

  private <T> CompletableFuture<T> after(long millis, Supplier<T> result) {
    CompletableFuture<T> future = new CompletableFuture<>();
    var _ =
        loop.schedule(
            Duration.ofMillis(millis),
            () -> {
              try {
                if (away) {
                  throw EngineException.away("the engine cannot be reached", new IOException());
                }
                future.complete(result.get());
              } catch (EngineException e) {
                future.completeExceptionally(e);
              }
            });
    return future;
  }
}
