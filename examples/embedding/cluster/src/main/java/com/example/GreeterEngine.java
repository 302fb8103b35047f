package com.example;

import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import java.time.Duration;

public class GreeterEngine extends SimpleEngine {
  public GreeterEngine() {
    super("greeter"); // the runtime that services request
  }

  @Override
  protected void run(TaskContext task) throws InterruptedException {
    while (true) {
      task.log("Hello, " + task.payload());
      Thread.sleep(Duration.ofSeconds(10));
    }
  }
}
