package dev.swarm.worker.runtime.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.FakeDaemon.Request;
import dev.swarm.cli.daemon.InProcessNodes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import dev.swarm.worker.os.MemoryDisk;
import dev.swarm.worker.runtime.DockerRuntime;
import docker.swarmkit.v1.NodeSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fake engine holds one task and one overlay network of another node ID. */
class FormerIdentitiesTest {
  private static final List<String> REMOVAL =
      List.of(
          "POST /containers/task/stop?t=10",
          "DELETE /containers/task?v=1&force=1",
          "POST /networks/overlay/disconnect",
          "DELETE /networks/overlay");

  private final SecureRandom random = new SecureRandom();
  private final NodeIdentity other =
      ClusterBootstrap.create(
              ClusterBootstrap.defaultSpec(),
              NodeSpec.Availability.ACTIVE,
              new RandomIds(random),
              random,
              Instant.now())
          .identity();
  private final NetworkPlugin plugin = new NetworkPlugin(new MemoryDisk());
  private final List<String> removedNamespaces = new CopyOnWriteArrayList<>();
  private final Path disk;
  private final FakeDaemon engine;
  private volatile boolean engineCallsPlugin = true;
  private volatile boolean engineFails;
  private volatile String networkUser = "{'Id':'standalone','Labels':{}}";

  FormerIdentitiesTest(@TempDir Path disk) throws IOException {
    this.disk = disk;
    engine = new FakeDaemon(disk, this::answer);
  }

  @AfterEach
  void close() throws IOException {
    engine.close();
  }

  private String answer(Request request) {
    String path = request.path();
    if (engineFails) {
      return FakeDaemon.error(500, "starting");
    }
    if (path.equals("/networks/create")) {
      if (engineCallsPlugin) {
        requestPool(request.body());
      }
      return FakeDaemon.error(500, "no subnet");
    }
    if (path.startsWith("/networks?")) {
      return FakeDaemon.ok(
          "[{'Id':'overlay','Name':'back','Driver':'swarm','Labels':{'dev.swarm.node.id':'%s'}}]"
              .formatted(other.nodeId()));
    }
    if (path.contains("com.docker.swarm.node.id=" + other.nodeId())) {
      return FakeDaemon.ok("[{'Id':'task','Labels':{'com.docker.swarm.task.id':'t1'}}]");
    }
    return FakeDaemon.ok(path.contains("\"network\"") ? "[" + networkUser + "]" : "[]");
  }

  private void requestPool(String network) {
    try {
      var _ =
          plugin.answer("IpamDriver.RequestPool", new ObjectMapper().readTree(network).at("/IPAM"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class Overlays implements FormerIdentities.Overlays {
    @Override
    public NetworkPlugin plugin() {
      return plugin;
    }

    @Override
    public void removeNamespaces(NodeId node) {
      removedNamespaces.add(node.value());
    }
  }

  private FormerIdentities started(String node, String dataDir, boolean hasOverlays)
      throws IOException {
    FormerIdentities former =
        new FormerIdentities(
            node,
            disk.resolve(dataDir),
            disk.resolve("swarm.sock"),
            disk.resolve("plugins"),
            hasOverlays ? Optional.of(new Overlays()) : Optional.empty(),
            random,
            Thread.ofVirtual().factory());
    former.start();
    former.awaitFirstAttempt();
    return former;
  }

  private List<String> changes() {
    return engine.requests().stream()
        .filter(request -> !request.method().equals("GET"))
        .filter(request -> !request.path().equals("/networks/create"))
        .map(request -> request.method() + " " + request.path())
        .toList();
  }

  private void assertNothingRemoved() {
    assertEquals(List.of(), changes());
    assertEquals(List.of(), removedNamespaces);
  }

  @Test
  void revertedNodeIsCleanedUpAndLaterNodesLeaveItsDockerTasksAlone() throws IOException {
    started(other.nodeId(), "data", false).close();
    DockerRuntime docker =
        DockerRuntime.builder(disk.resolve("swarm.sock"))
            .overlayNetworks(disk.resolve("plugins"))
            .build();
    NodeCleanup cleanup =
        new NodeCleanup(other.nodeId(), docker.options(), Optional.of(new Overlays()));

    cleanup.removeContainers(new NodeDirectory(disk.resolve("data"), random), Runnable::run);
    cleanup.releaseHost();
    assertEquals(REMOVAL, changes());
    assertEquals(List.of(other.nodeId()), removedNamespaces);

    // The engine still lists a task with that node ID, which is now Docker's.
    started("later", "data", false).close();
    assertEquals(REMOVAL, changes());
  }

  @Test
  void oldNodesResourcesAreRemovedAfterItsDataDirectoryIsEmptied() throws IOException {
    started(other.nodeId(), "data", true).close();
    assertNothingRemoved();

    started("next", "data", true).close();

    assertEquals(REMOVAL, changes());
    assertEquals(List.of(other.nodeId()), removedNamespaces);
    assertEquals(List.of("next"), new HostNodeIdRegistry(disk.resolve("plugins")).nodeIds());
  }

  @Test
  void resourcesOfAnotherRunningDaemonAreKept() throws IOException {
    try (FormerIdentities _ = started(other.nodeId(), "theirs", false)) {
      started("next", "data", true).close();
    }

    assertNothingRemoved();
  }

  @Test
  void resourcesOfAStoppedDaemonWithAnIntactDataDirectoryAreKept() throws IOException {
    new NodeDirectory(disk.resolve("theirs"), random).storeIdentity(other, Optional.empty());
    started(other.nodeId(), "theirs", true).close();

    started("next", "data", true).close();

    assertNothingRemoved();
  }

  @Test
  void daemonWithoutOverlaysCleansUpOnlyAfterNodesThatUsedItsDataDirectory() throws IOException {
    started(other.nodeId(), "theirs", true).close();

    started("second", "data", false).close();
    assertNothingRemoved();

    started("third", "theirs", false).close();
    assertEquals(REMOVAL, changes());
  }

  @Test
  void networksOfAnUnknownNodeAreRemovedOnlyIfThisDaemonIsTheNetworkPlugin() throws IOException {
    engineCallsPlugin = false;
    started("next", "data", true).close();
    assertNothingRemoved();

    engineCallsPlugin = true;
    started("next", "data", true).close();
    assertEquals(REMOVAL, changes());
    assertEquals(List.of(other.nodeId()), removedNamespaces);
  }

  @Test
  void networkThatAnotherNodesTaskUsesIsKept() throws IOException {
    networkUser = "{'Id':'current','Labels':{'com.docker.swarm.task.id':'t2'}}";

    started("next", "data", true).close();

    assertEquals(REMOVAL.subList(0, 2), changes());
  }

  @Test
  void cleanupIsRetriedUntilTheEngineWorks() throws IOException {
    engineFails = true;
    try (FormerIdentities _ = started("next", "data", true)) {
      assertFalse(engine.requests().isEmpty());
      engineFails = false;

      InProcessNodes.await("the namespaces are removed", () -> !removedNamespaces.isEmpty());
    }

    assertEquals(REMOVAL, changes());
  }
}
