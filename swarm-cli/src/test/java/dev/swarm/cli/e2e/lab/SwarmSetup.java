package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;

/** Creates a swarm of one manager and several workers, whose hosts start concurrently. */
public final class SwarmSetup {
  private SwarmSetup() {}

  public static SwarmDriver start(Host manager, Host... workers) {
    Concurrently.forEach(
        Stream.concat(Stream.of(manager), Stream.of(workers)).toList(),
        host -> {
          host.engine().start();
          host.daemon().start();
        });
    manager.swarm("init", "--advertise-addr", manager.address()).ok();
    SwarmDriver swarm = SwarmDriver.of(manager);
    String token = swarm.workerToken();
    for (Host worker : workers) {
      CommandResult joined = worker.swarm("join", "--token", token, swarm.endpoint());
      assertEquals("This node joined a swarm as a worker.", joined.line());
    }
    List.of(workers).forEach(swarm::awaitReady);
    return swarm;
  }
}
