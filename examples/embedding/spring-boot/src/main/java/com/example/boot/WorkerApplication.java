package com.example.boot;

import dev.swarm.node.Workload;
import dev.swarm.worker.engine.TaskContext;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class WorkerApplication {
  public static void main(String[] args) {
    SpringApplication.run(WorkerApplication.class, args);
  }

  @Bean
  Workload billing(@Value("${billing.key}") String key) {
    return Workload.sharded("billing", 6, WorkerApplication::bill).withSecret("key", key);
  }

  private static void bill(TaskContext task) throws InterruptedException {
    byte[] key = task.secret("key");
    while (true) {
      System.out.printf("billing shard %d with a key of %d bytes%n", task.slot(), key.length);
      Thread.sleep(1000);
    }
  }
}
