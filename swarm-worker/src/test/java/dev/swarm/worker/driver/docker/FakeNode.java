package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.core.api.Privilege;
import dev.swarm.core.base.io.Disk;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.agent.task.AssignmentSet;
import dev.swarm.worker.api.ImagePulls;
import dev.swarm.worker.driver.secret.SecretFiles;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.os.MemoryDisk;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A {@link DockerEngine} on {@link FakeContainers}, whose daemon can restart. */
final class FakeNode implements AutoCloseable {
  final FakeContainers containers = new FakeContainers();
  final FakeDocker docker;
  private final Path directory;
  private final Disk hookProgress = new MemoryDisk();
  private DockerEngine engine;

  FakeNode(Path directory) throws IOException {
    this.directory = directory;
    docker = new FakeDocker(directory);
    docker.answer = containers::answer;
    engine = open(Set.of());
  }

  private DockerEngine open(Set<Privilege> allowed) throws IOException {
    DockerEngine opened =
        new DockerEngine(
            docker.address(),
            () -> "n1",
            new SecretFiles(directory.resolve("secrets")),
            new VirtualTime(),
            true,
            Optional.empty(),
            ImagePulls.UNWATCHED,
            Optional.empty(),
            allowed,
            new MemoryDisk());
    opened.keepHookProgressIn(hookProgress);
    return opened;
  }

  DockerEngine engine() {
    return engine;
  }

  void restartDaemon(Privilege... allowed) throws IOException {
    engine.close();
    engine = open(Set.of(allowed));
  }

  /** Returns a task whose container has the task's ID as its name. */
  static Task.Builder task(String id) {
    Task.Builder task = Task.newBuilder().setId(id).setNodeId("n1").setSlot(1);
    task.getAnnotationsBuilder().setName(id);
    task.getSpecBuilder().getContainerBuilder().setImage("busybox");
    return task;
  }

  CompletionStage<Unit> prepare(Task task) {
    return engine.prepare(task, AssignmentSet.EMPTY);
  }

  void run(Task task) {
    done(prepare(task));
    done(engine.start(task));
  }

  /** The fake engine sends no events, so the containers are polled. */
  void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      engine.checkContainers();
      LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
      if (Thread.currentThread().isInterrupted()) {
        throw new AssertionError("timed out after " + containers.history());
      }
    }
  }

  <T> T done(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    await(future::isDone);
    return future.join();
  }

  String failure(CompletionStage<?> stage) {
    return Reason.of(assertThrows(CompletionException.class, () -> done(stage)));
  }

  @Override
  public void close() throws IOException {
    engine.close();
    docker.close();
  }
}
