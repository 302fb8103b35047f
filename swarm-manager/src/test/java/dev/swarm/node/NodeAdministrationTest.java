package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.TIMEOUT;
import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.EmbeddedNodes.join;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.node.client.LimitedJoinTokens;
import dev.swarm.node.client.NotFoundException;
import dev.swarm.node.client.Requeue;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.Invitation;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.InvalidUnlockKeyException;
import dev.swarm.worker.api.NodeStateException;
import docker.swarmkit.v1.NodeSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class NodeAdministrationTest {
  @AutoClose private final EmbeddedNodes nodes;

  NodeAdministrationTest(@TempDir Path directory) {
    nodes = new EmbeddedNodes(directory);
  }

  private SwarmNode joined(String name, String token) throws IOException {
    SwarmNode node = nodes.start(name);
    join(() -> node.join(token, nodes.address("manager")), node::status);
    return node;
  }

  @Test
  void limitedTokenAdmitsOneNodeWithItsLabels() throws IOException {
    SwarmClient client = nodes.initialized("manager").client();
    LimitedJoinTokens tokens = client.limitedJoinTokens();
    assertThrows(InvalidRequestException.class, () -> tokens.create(Duration.ofHours(-1), 1));
    assertThrows(InvalidRequestException.class, () -> tokens.create(Duration.ofHours(1), -1));
    NodeSpec.Builder spec = NodeSpec.newBuilder();
    spec.getAnnotationsBuilder().putLabels("zone", "a");
    var token = tokens.create(Duration.ofHours(1), 1, spec.build());

    assertEquals(
        joined("first", token.getToken()).id(),
        client.nodes().list(Map.of("zone", "a")).getFirst().getId());
    assertThrows(InvalidRequestException.class, () -> joined("second", token.getToken()));
    assertEquals(Invitation.State.USED_UP, tokens.list().getFirst().getState());
    tokens.remove(token.getId());
    assertThrows(NotFoundException.class, () -> tokens.remove(token.getId()));
  }

  @Test
  void disconnectedNodeRejoinsWithAReadmissionToken() throws IOException {
    SwarmClient client = nodes.initialized("manager").client();
    SwarmNode worker = joined("worker", client.joinTokens().worker());
    String id = client.nodes().awaitReady("worker", TIMEOUT).getId();
    assertThrows(InvalidRequestException.class, () -> client.nodes().readmit("worker"));
    worker.shutdown();
    await("the node is down", () -> !client.nodes().readmit("worker").isEmpty());
    String token = client.nodes().readmit("worker");
    nodes.start("worker").rejoin(List.of(nodes.address("manager")), token);
    assertEquals(id, client.nodes().awaitReady("worker", TIMEOUT).getId());
  }

  @Test
  void onlyTheRotatedKeyUnlocksTheManager() throws IOException {
    SwarmNode manager = nodes.initialized("manager");
    assertThrows(InvalidRequestException.class, manager.client()::rotateUnlockKey);
    manager
        .client()
        .updateCluster(spec -> spec.getEncryptionConfigBuilder().setAutoLockManagers(true));
    String old = manager.unlockKey();
    String rotated = manager.rotateUnlockKey();
    manager.close();

    SwarmNode locked = nodes.start("manager");
    assertThrows(InvalidUnlockKeyException.class, () -> locked.unlock(old));
    locked.unlock(rotated);
    assertFalse(locked.awaitManager(TIMEOUT).describeRestore().getHoldsStill());
  }

  @Test
  void workerAnswersOnlyAboutItselfAndItsWatchStartsAfterAPromotion() throws IOException {
    SwarmNode manager = nodes.initialized("manager");
    SwarmNode worker = joined("worker", manager.client().joinTokens().worker());
    SwarmClient client = worker.client();
    assertEquals(LocalRole.WORKER, worker.role());
    assertEquals(manager.clusterId(), worker.clusterId());
    assertEquals(List.of(), worker.warnings());
    List<Executable> managersOnly =
        List.of(
            client.services()::list,
            client::events,
            () -> client.services().apply(container("web", "nginx")),
            () -> client.nodes().setLabel(worker.id(), "a", "b"),
            worker::health,
            worker::diagnose,
            worker::advice,
            worker::backup,
            worker::backupStatus,
            worker::unlockKey,
            worker::channel);
    managersOnly.forEach(call -> assertThrows(NodeStateException.class, call));

    try (var watch = client.nodes().watch(Map.of());
        var _ = worker.reconcile(client.nodes(), Map.of(), (id, cache) -> Requeue.NEVER)) {
      manager.client().nodes().promote(worker.id());
      await("the watch has both nodes", () -> watch.list().size() == 2);
    }
  }
}
