package dev.swarm.node.client;

import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * An engine for which a task's image selects its behavior: "fail" throws, "exit" returns, and
 * anything else logs the given lines until the task is stopped.
 */
final class ImageEngine extends SimpleEngine {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** A task that publishes this port fails. */
  static final int TAKEN_PORT = 8099;

  private final BlockingQueue<String> output;

  ImageEngine() {
    this(new LinkedBlockingQueue<>());
  }

  ImageEngine(BlockingQueue<String> output) {
    super("container");
    this.output = output;
  }

  @Override
  protected void run(TaskContext task) throws InterruptedException {
    if (task.task().getEndpoint().getPortsList().stream()
        .anyMatch(port -> port.getPublishedPort() == TAKEN_PORT)) {
      throw new IllegalStateException("the port is in use");
    }
    switch (task.task().getSpec().getContainer().getImage()) {
      case "fail" -> throw new IllegalStateException("out of cheese");
      case "exit", "exit:latest" -> {}
      default -> {
        while (true) {
          task.log(output.take());
        }
      }
    }
  }
}
