package dev.swarm.node.client;

import dev.swarm.core.model.NodeId;
import dev.swarm.manager.Manager;
import dev.swarm.worker.Worker;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A manager and workers in this JVM. A task's payload or image selects its behavior: "fail" throws,
 * "exit" returns, and anything else logs the lines in {@link #output} until the task is stopped.
 */
final class InMemorySwarm implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Manager manager = Manager.inMemory();
  private final List<Worker> workers = new ArrayList<>();
  private final List<SimpleEngine> engines = new ArrayList<>();

  final BlockingQueue<String> output = new LinkedBlockingQueue<>();
  final FaultyChannel faults = new FaultyChannel(manager.localChannel());
  final SwarmClient client = SwarmClient.of(faults).withTimeout(TIMEOUT);

  /** A second user, whose calls never fail. */
  final SwarmClient other = SwarmClient.of(manager.localChannel()).withTimeout(TIMEOUT);

  InMemorySwarm() {
    manager.ready().toCompletableFuture().join();
  }

  String addWorker(String hostname) {
    NodeId id = manager.admitWorker().toCompletableFuture().join();
    SimpleEngine engine = SimpleEngine.of("container", this::run);
    engines.add(engine);
    Worker worker =
        Worker.builder()
            .nodeId(id::value)
            .hostname(hostname)
            .engine(engine)
            .manager(() -> manager.link(id))
            .build();
    workers.add(worker);
    worker.start();
    return other.nodes().awaitReady(id.value(), TIMEOUT).getId();
  }

  private void run(TaskContext task) throws InterruptedException {
    switch (task.task().getSpec().getContainer().getImage()) {
      case "fail" -> throw new IllegalStateException("out of cheese");
      case "exit" -> {}
      default -> {
        while (true) {
          task.log(output.take());
        }
      }
    }
  }

  @Override
  public void close() {
    workers.forEach(Worker::close);
    engines.forEach(SimpleEngine::close);
    manager.close();
  }
}
