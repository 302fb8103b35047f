package com.example.boot;

import static dev.swarm.node.client.Specs.generic;

import dev.swarm.node.client.SwarmClient;
import java.time.Duration;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Runs a job for each request: {@code curl -X POST localhost:8080/greetings/world}. */
@RestController
class GreetingController {
  private final SwarmClient swarm;

  GreetingController(SwarmClient swarm) {
    this.swarm = swarm;
  }

  @PostMapping("/greetings/{name}")
  String greet(@PathVariable String name) {
    var job = swarm.services().create(generic("greet-" + name, "greeter", name).job(1, 1));
    try {
      return "ran on " + job.awaitCompletion(Duration.ofMinutes(1)).getFirst().getNodeId();
    } finally {
      swarm.services().remove(job.id());
    }
  }
}
