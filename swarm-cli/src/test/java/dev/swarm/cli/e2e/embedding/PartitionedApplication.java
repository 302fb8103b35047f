package dev.swarm.cli.e2e.embedding;

import static docker.swarmkit.v1.NodeSpec.Availability.ACTIVE;
import static docker.swarmkit.v1.NodeSpec.Availability.DRAIN;

import dev.swarm.node.LocalRole;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.Workload;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeSpec.Availability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** A copy for {@link PartitionedSingletonIT}, with which it shares a directory. */
public final class PartitionedApplication {
  /** All copies append to this file, so its lines have the order of the events. */
  static final String EVENTS = "events";

  /** The file {@code take-NAME} asks that copy to take the task. The copy then deletes the file. */
  static final String TAKE = "take-";

  private static final Duration POLL = Duration.ofMillis(200);

  private final Path shared;
  private final String name;
  private volatile boolean working;

  private PartitionedApplication(Path shared, String name) {
    this.shared = shared;
    this.name = name;
  }

  /** Takes the shared directory, this copy's name and address, and the peers' addresses. */
  public static void main(String[] args) throws IOException, InterruptedException {
    new PartitionedApplication(Path.of(args[0]), args[1]).run(args[2], args[3]);
  }

  private void run(String address, String peers) throws IOException, InterruptedException {
    SwarmNode node =
        SwarmNode.builder(shared.resolve(name))
            .hostname(name)
            .advertise(address)
            .bootstrap(
                Bootstrap.of(List.of(peers.split(",")), "a secret of at least 32 characters"))
            .workload(Workload.singleton("work", _ -> work()))
            .start();
    Path request = shared.resolve(TAKE + name);
    while (true) {
      String role = node.role() == LocalRole.LEADER ? "leader" : "follower";
      Files.writeString(shared.resolve(name + ".role"), node.isReady() ? role : "unready");
      if (Files.exists(request) && take(node)) {
        Files.delete(request);
      }
      Thread.sleep(POLL);
    }
  }

  private void work() throws IOException, InterruptedException {
    report("starts");
    working = true;
    try {
      new CountDownLatch(1).await();
    } finally {
      working = false;
      report("stops");
    }
  }

  private void report(String event) throws IOException {
    Files.writeString(shared.resolve(EVENTS), name + " " + event + "\n", StandardOpenOption.APPEND);
  }

  /** Drains the other nodes until the task runs here, and returns whether it does. */
  private boolean take(SwarmNode node) {
    boolean taken = working;
    try {
      setOtherNodes(node, taken ? ACTIVE : DRAIN);
      return taken;
    } catch (SwarmException e) {
      IO.println("cannot move the task yet: " + e.getMessage());
      return false;
    }
  }

  private static void setOtherNodes(SwarmNode node, Availability availability) {
    for (Node other : node.client().nodes().list()) {
      if (!other.getId().equals(node.id()) && other.getSpec().getAvailability() != availability) {
        var _ = node.client().nodes().setAvailability(other.getId(), availability);
      }
    }
  }
}
