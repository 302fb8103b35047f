package com.example.boot;

import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.engine.SimpleEngine;
import java.io.IOException;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Runs a manager. At shutdown, the node hands over its leadership and its tasks. */
@SpringBootApplication
public class GreeterApplication {
  public static void main(String[] args) {
    SpringApplication.run(GreeterApplication.class, args);
  }

  @Bean
  SimpleEngine engine() {
    return SimpleEngine.of("greeter", task -> task.log("Hello, " + task.payload()));
  }

  @Bean(destroyMethod = "shutdown")
  SwarmNode node(
      SimpleEngine engine,
      @Value("${swarm.directory}") String directory,
      @Value("${swarm.address}") String address)
      throws IOException {
    return SwarmNode.builder(Path.of(directory)).engine(engine).listen(address).start();
  }

  @Bean
  SwarmClient swarm(SwarmNode node, @Value("${swarm.address}") String address) {
    if (node.phase() == NodePhase.INACTIVE) { // later starts resume from the directory
      node.init(address);
    }
    return node.client();
  }
}
