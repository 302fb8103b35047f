package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.HttpLoadController;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Drains a service's only replica through two native nodes and both Docker Engine versions, while a
 * client sends requests to the native nodes, drained or not. Docker Engine's own routing mesh gets
 * no requests, because it needs IPVS, which not every kernel has.
 */
@NeedsHosts
@FullSuiteOnly
final class GracefulDrainIT {
  private static final int PORT = 7300;

  /** Serves its node's name after a slow start, and exits immediately on SIGTERM. */
  private static final String SERVER =
      """
      echo "$NODE" > /www/index.html
      trap 'exit 0' TERM
      sleep 1
      httpd -f -p 80 -h /www & wait
      """;

  private final TestEnvironment environment = TestEnvironment.open("graceful-drain");
  private final Host manager = environment.host("manager0");
  private final Host worker = environment.host("worker0");
  private final Host older = environment.host("stock0");
  private final Host newer = environment.host("stock1");
  private final Host clients = environment.host("clients");
  private final List<Host> nativeNodes = List.of(manager, worker);
  private final SwarmDriver swarm = SwarmDriver.of(manager);

  @AfterEach
  void close() {
    environment.close();
  }

  @Test
  void noRequestFailsWhileTheOnlyStartFirstReplicaIsDrained() throws IOException {
    SwarmDriver.init(manager);
    createService();
    manager.swarm("node", "drain", manager.name()).assertRejected("web.1 would stay pending");
    swarm.join(worker);
    older.engine().of(EngineKind.STOCK);
    swarm.joinDockerEngine(older);
    swarm.joinDockerEngine(newer);
    List.of(older, newer).forEach(node -> swarm.availability(node, "pause"));
    nativeNodes.forEach(this::awaitRoutingMesh);

    try (HttpLoadController load = new HttpLoadController(clients)) {
      load.pause(Duration.ofMillis(20));
      load.to(nativeNodes.stream().map(node -> node.address() + ":" + PORT).toList());
      assertEquals(Set.of(manager.name()), load.servedMore().keySet());

      drain(load, manager, worker);

      environment.journal().step("docker node update --availability drain");
      swarm.availability(older, "active");
      manager.daemon().docker("node", "update", "--availability", "drain", worker.name()).ok();
      manager.swarm("node", "drain", "--status", "--wait", worker.name()).ok();
      assertMoved(load, worker, older);

      swarm.availability(newer, "active");
      drain(load, older, newer);

      swarm.availability(manager, "active");
      drain(load, newer, manager);
    }
  }

  private void createService() {
    manager
        .swarm(
            "service",
            "create",
            "-d",
            "--name",
            "web",
            "--publish",
            PORT + ":80",
            "--env",
            "NODE={{.Node.Hostname}}",
            "--health-cmd",
            "wget -q -O /dev/null http://127.0.0.1/",
            "--health-interval",
            "1s",
            "--health-retries",
            "20",
            "--update-order",
            "start-first",
            "busybox",
            "sh",
            "-c",
            SERVER)
        .ok();
    swarm.awaitReplicas("web", 1);
  }

  private void awaitRoutingMesh(Host node) {
    String url = "http://%s:%d/".formatted(node.address(), PORT);
    Poller.await(
        url + " answers",
        SwarmDriver.LIMIT,
        () -> clients.run("timeout", "2", "busybox", "wget", "-qO-", url).code() == 0);
  }

  private void drain(HttpLoadController load, Host from, Host to) throws IOException {
    String output = manager.swarm("node", "drain", "--wait", from.name()).ok();
    assertTrue(output.contains("web.1: moved to " + to.name()), output);
    assertMoved(load, from, to);
  }

  private void assertMoved(HttpLoadController load, Host from, Host to) throws IOException {
    assertEquals(List.of(), from.engine().tasks());
    Map<String, Integer> during = load.served();
    environment.journal().step("requests served by each node: " + during);
    assertTrue(during.containsKey(from.name()), during::toString);
    assertEquals(Set.of(to.name()), load.servedMore().keySet());
  }
}
