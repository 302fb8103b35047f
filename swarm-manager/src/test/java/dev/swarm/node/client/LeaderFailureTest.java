package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.node.SwarmNode;
import dev.swarm.testing.FreePorts;
import docker.swarmkit.v1.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaderFailureTest {
  private final List<SwarmNode> managers = new ArrayList<>();

  @TempDir Path directory;

  @AfterEach
  void close() {
    managers.forEach(SwarmNode::close);
  }

  private SwarmNode start(String address) throws IOException {
    SwarmNode node =
        SwarmNode.builder(directory.resolve("node" + managers.size())).listen(address).start();
    managers.add(node);
    return node;
  }

  /** Starts three managers, and returns the leader, which is not the last of them. */
  private SwarmNode startThree() throws IOException {
    String address = FreePorts.address();
    SwarmNode first = start(address);
    first.init(address);
    SwarmClient setup = first.client().withTimeout(TIMEOUT);
    for (int i = 0; i < 2; i++) {
      SwarmNode node = start(FreePorts.address());
      node.join(setup.joinTokens().manager(), address);
      setup.nodes().awaitReady(node.id(), TIMEOUT);
    }
    return first.manager().orElseThrow().leads() ? first : managers.get(1);
  }

  @Test
  void newLeaderFinishesADeployLargerThanARaftEntryAndRollsItBack() throws IOException {
    SwarmNode leader = startThree();
    SwarmClient client = managers.getLast().client().withTimeout(TIMEOUT);
    client
        .stacks()
        .deploy("shop", Specs.stack().service(container("web", "web:1").replicas(0)))
        .await(TIMEOUT);
    // These nodes have no engine, so the first service never starts.
    StackBuilder broken =
        Specs.stack().service(container("db", "db")).service(container("web", "web:2").replicas(0));
    for (int i = 0; i < 12; i++) {
      broken.config("config" + i, new byte[900 << 10]);
    }
    StackDeploy deploy =
        client
            .stacks()
            .deploy(
                "shop",
                broken,
                DeployOptions.defaults().rollbackOnFailure().timeout(Duration.ofSeconds(3)));

    leader.close();

    String message =
        assertThrows(RolloutFailedException.class, () -> deploy.await(TIMEOUT)).getMessage();
    assertTrue(String.valueOf(message).contains("was rolled back to revision 1"), message);
    assertEquals(12, client.configs().list().size());
    assertEquals(
        List.of("web:1"),
        client.services().list().stream()
            .map(service -> service.getSpec().getTask().getContainer().getImage())
            .toList());
  }

  @Test
  void writesDuringALeaderChangeTakeEffectOnce() throws IOException {
    SwarmNode leader = startThree();
    SwarmClient client = managers.getLast().client().withTimeout(TIMEOUT);
    client.services().create(container("counter", "nginx").replicas(0));

    int writes = 0;
    try (Feed<Event<Config>> events = client.configs().events()) {
      CompletableFuture<Void> stopped = CompletableFuture.runAsync(leader::close);
      for (int afterStop = 0; afterStop < 3; afterStop += stopped.isDone() ? 1 : 0) {
        client.secrets().create("secret" + writes++, new byte[] {1});
        client.services().restart("counter");
      }
      stopped.join();
      // If the feed was connected to the old leader, it reports a gap instead of the new config.
      client.configs().create("after", new byte[] {1});
      assertTrue(events.poll(TIMEOUT).isPresent());
    }

    assertEquals(writes, client.secrets().list().size());
    assertEquals(writes, client.services().get("counter").getSpec().getTask().getForceUpdate());
  }
}
