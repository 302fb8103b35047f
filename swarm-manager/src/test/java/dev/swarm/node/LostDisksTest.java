package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.TIMEOUT;
import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.client.Specs.generic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.core.net.HostPort;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.host.FileTrees;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.node.client.Requeue;
import dev.swarm.node.client.Services;
import dev.swarm.testing.FreePorts;
import dev.swarm.testing.TestSuite;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.api.NodeStateException;
import dev.swarm.worker.api.UnavailableException;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bootstrapped copies whose listed peers return without their disks. */
class LostDisksTest {
  private final List<String> addresses = Stream.generate(FreePorts::address).limit(4).toList();
  private final Map<Integer, SwarmNode> copies = new TreeMap<>();
  private final Map<Integer, Engine> engines = new TreeMap<>();
  private final Set<TaskContext> running = ConcurrentHashMap.newKeySet();
  private final EmbeddedNodes nodes;
  private int listed = 3;
  private boolean disposableState;

  LostDisksTest(@TempDir Path directory) {
    nodes = new EmbeddedNodes(directory);
  }

  @AfterEach
  void stop() {
    copies.values().forEach(SwarmNode::shutdown);
  }

  @Test
  void embeddedWorkerJoinsTheNewSwarmButADaemonKeepsItsTaskAndIsReported() throws IOException {
    listed = 1;
    SwarmNode embedded = start(1);
    SwarmNode daemon = start(2, settings(2).forDaemon());
    String reason =
        assertThrows(UnavailableException.class, () -> embedded.awaitReady(Duration.ZERO))
            .getMessage();
    assertTrue(reason.contains("it is not in a swarm"), reason);
    SwarmNode first = start(0);
    String old = awaitSwarmOtherThan("");
    first.client().services().create(generic("old", "shard", "old").global());
    await("three tasks run", () -> running.size() == 3);
    long oldToken = running.stream().mapToLong(TaskContext::fencingToken).max().orElseThrow();

    wipe(0);
    assertFalse(first.isReady());
    assertThrows(NodeStateException.class, () -> first.awaitReady(TIMEOUT));
    SwarmNode second = start(0);
    await(
        "the worker has joined",
        () -> embedded.isReady() && embedded.clusterId().equals(second.clusterId()));
    await("the daemon warns", () -> daemon.warnings().toString().contains("in another swarm"));
    await("the new swarm reports the daemon", () -> reportsSplit(second));

    assertEquals(1, running.size());
    assertFalse(daemon.isReady());
    assertEquals(old, daemon.clusterId().orElseThrow());
    assertTrue(Files.exists(quarantine(1).resolve(old).resolve("state.json")));
    assertTrue(embedded.warnings().toString().contains(quarantine(1).toString()));

    daemon.leave(true);
    daemon.join(second.client().joinTokens().worker(), nodes.address("copy0"));
    second.client().services().create(generic("new", "shard", "new").global());
    await("the split has ended", () -> running.size() == 3 && !reportsSplit(second));
    assertTrue(running.stream().allMatch(task -> task.fencingToken() > oldToken));
  }

  @Test
  void lastManagerFormsANewSwarmWithTwoEmptyPeersAndKeepsItsCallbacks() throws IOException {
    String old = startSwarm(4);
    SwarmNode survivor = copy(2);
    Services services = survivor.client().services();
    Set<String> reconciled = ConcurrentHashMap.newKeySet();
    survivor.reconcile(
        services,
        Map.of(),
        (key, cache) -> {
          reconciled.add(key);
          return Requeue.NEVER;
        });
    services.declare(generic("old", "shard", "old").global());
    await("four tasks run", () -> running.size() == 4);
    var _ =
        survivor.onRoleChange(role -> {
          if (role.isManager()) {
            services.apply(generic("declared", "shard", "").replicas(0));
          }
        });
    try (var watch = services.watch(Map.of())) {
      await("the cache is filled", () -> watch.list().size() == 2);

      wipe(0, 1);
      start(0);
      start(1);
      awaitSwarmOtherThan(old);

      assertEquals(Set.of(), running);
      assertTrue(Files.isDirectory(quarantine(2).resolve(old).resolve("manager/raft")));
      await(
          "the cache has the new service",
          () -> watch.list().equals(List.of(services.get("declared"))));
    }
    await("the swarm is healthy", () -> survivor.health().problems().isEmpty());
    survivor.client().nodes().demote(copy(0).id());
    survivor.client().nodes().demote(copy(1).id());
    await("the reconciler runs", () -> reconciled.contains(services.get("declared").getId()));
  }

  @Test
  void lastManagerKeepsUndeclaredStateUntilTheLateDisksReturnOneByOne() throws IOException {
    String old = startSwarmWithACustomer();

    detachDisks(0, 1);
    start(0);
    start(1);
    awaitHalt(2);
    await("the others wait", () -> whyNotReady(0).contains("another copy keeps a swarm"));
    assertTrue(copy(0).clusterId().isEmpty() && copy(1).clusterId().isEmpty());

    returnDisk(0);
    copy(2).awaitReady(TIMEOUT);
    returnDisk(1);
    assertCustomerIsKept(old);
  }

  @Test
  void restartedManagerKeepsUndeclaredStateBesideANewSwarm() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    String old = startSwarmWithACustomer();
    copy(2).shutdown();
    detachDisks(0, 1);
    start(0);
    start(1).awaitReady(TIMEOUT);

    start(2);
    awaitHalt(2);
    returnDisk(0);
    copy(2).awaitReady(TIMEOUT);
    returnDisk(1);

    assertCustomerIsKept(old);
  }

  @Test
  void lastManagerKeepsUndeclaredStateWithoutTheOtherDisksByAForcedNewCluster() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    String old = startSwarmWithACustomer();
    wipe(0, 1);
    start(0);
    start(1);
    awaitHalt(2);

    copy(2).init(InitRequest.of("").withForceNewCluster());

    assertCustomerIsKept(old);
  }

  @Test
  void removalOfTheLostNodesEndsTheWaitOfTheirTasksAfterAForcedNewCluster() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    startSwarm(3);
    var _ = copy(0).client().services().ensure(generic("customer", "shard", "").replicas(3));
    await("three tasks run", () -> running.size() == 3);
    List<String> lost = List.of(copy(0).id(), copy(1).id());
    exit(0);
    exit(1);
    copy(2).init(InitRequest.of("").withForceNewCluster());
    var client = copy(2).client();
    // Without this delay, the test would also pass after the default wait.
    var _ = client.services().update("customer", service -> service.neverReschedule());

    lost.forEach(client.nodes()::forceRemove);

    await("three tasks run again", () -> running.size() == 3);
  }

  @Test
  void formerDisksThatReturnTogetherGiveWayToAForcedClusterWithoutAQuorum() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    String swarm = forceBesideLateDisks();
    start(0);
    start(1);
    awaitSwarmOtherThan("");
    wipe(0, 1);
    copy(2).shutdown();

    start(2);
    returnDisk(0);
    returnDisk(1);

    await("the forced copy names the remedy", () -> whyNotReady(2).contains("withForceNewCluster"));
    awaitQuarantine(swarm, 0, 1);
    copy(2).init(InitRequest.of("").withForceNewCluster());
    assertNewCustomerIsKept(swarm);
  }

  @Test
  void formerManagersWithALeaderGiveWayWhenTheForcedCopyReturns() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    String swarm = forceBesideLateDisks();
    copy(2).shutdown();
    for (int peer : List.of(0, 1)) {
      returnDisk(peer);
    }
    await("the former managers serve", () -> copy(0).client().services().list().size() == 1);

    start(2);

    await(
        "their leader has given way",
        () -> Stream.of(0, 1).map(this::quarantine).anyMatch(Files::exists));
    assertNewCustomerIsKept(swarm);
  }

  @Test
  void singleFormerManagerKeepsItsNodeInAForcedClusterWithALeader() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    String swarm = forceBesideLateDisks();

    returnDisk(0);
    copy(0).awaitReady(TIMEOUT);
    start(1);

    assertNewCustomerIsKept(swarm);
    assertFalse(Files.exists(quarantine(0).resolve(swarm)));
    assertTrue(Files.isDirectory(quarantine(0).resolve("former-manager/manager/raft")));
  }

  /** Leaves copy 2 as the only manager, with a service that the late disks lack. */
  private String forceBesideLateDisks() throws IOException {
    String swarm = startSwarmWithACustomer();
    detachDisks(0, 1);
    copy(2).init(InitRequest.of("").withForceNewCluster());
    copy(2).client().services().ensure(generic("new-customer", "shard", "").replicas(0));
    return swarm;
  }

  private void awaitQuarantine(String swarm, int... peers) {
    for (int peer : peers) {
      Path log = quarantine(peer).resolve(swarm).resolve("manager/raft");
      await("the former log is in quarantine", () -> Files.isDirectory(log));
    }
  }

  private void assertNewCustomerIsKept(String swarm) {
    assertEquals(swarm, awaitSwarmOtherThan(""));
    await("both services exist", () -> copy(2).client().services().list().size() == 2);
    await(
        "all listed peers manage again",
        () -> Stream.of(0, 1).allMatch(peer -> copy(peer).client().services().list().size() == 2));
    assertFalse(Files.exists(quarantine(2)));
  }

  private String startSwarmWithACustomer() throws IOException {
    String swarm = startSwarm(3);
    copy(0).client().services().ensure(generic("customer", "shard", "").global());
    await("three tasks run", () -> running.size() == 3);
    return swarm;
  }

  private void awaitHalt(int copy) {
    await(
        "it names the state and the remedy",
        () -> whyNotReady(copy).matches(".*services that no build.*withDisposableState.*"));
    await("its task has stopped", running::isEmpty);
    assertTrue(copy(copy).warnings().contains(whyNotReady(copy)));
  }

  private void assertCustomerIsKept(String swarm) {
    assertEquals(swarm, awaitSwarmOtherThan(""));
    await(
        "every copy runs the customer's task",
        () -> running.stream().map(task -> task.task().getNodeId()).distinct().count() == 3);
    assertTrue(Stream.of(0, 1, 2).map(this::quarantine).noneMatch(Files::exists));
  }

  private void detachDisks(int... peers) throws IOException {
    for (int peer : peers) {
      copy(peer).shutdown();
      Files.move(nodes.dataDir("copy" + peer), nodes.dataDir("late" + peer));
    }
  }

  private void returnDisk(int peer) throws IOException {
    wipe(peer);
    Files.move(nodes.dataDir("late" + peer), nodes.dataDir("copy" + peer));
    start(peer);
  }

  private String whyNotReady(int copy) {
    return copy(copy).whyNotReady().orElse("");
  }

  @Test
  void stoppedManagerJoinsTheNewSwarmOnlyOnceItCanKeepItsFiles() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    String old = startSwarm(3);
    copy(2).close();
    wipe(0, 1);
    start(0);
    start(1).awaitReady(TIMEOUT);
    Files.createFile(quarantine(2));

    SwarmNode blocked = start(2);
    await("the move has failed", () -> blocked.phase() == NodePhase.FAILED);
    blocked.close();
    Files.delete(quarantine(2));
    start(2);

    awaitSwarmOtherThan(old);
    assertTrue(Files.isDirectory(quarantine(2).resolve(old).resolve("manager/raft")));
  }

  @Test
  void quarantinedSwarmReturnsByTheManualsSteps() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    disposableState = true;
    String old = startSwarm(3);
    copy(0).client().services().create(generic("old", "shard", "old").global());
    await("three tasks run", () -> running.size() == 3);
    exit(0);
    exit(1);
    await("one task runs", () -> running.size() == 1);
    for (int peer : List.of(0, 1)) {
      Files.createDirectory(quarantine(peer));
      Files.move(quarantine(peer).resolveSibling("swarm"), quarantine(peer).resolve(old));
      Files.deleteIfExists(quarantine(peer).resolveSibling("bootstrap"));
    }
    start(0);
    start(1);
    awaitSwarmOtherThan(old);

    copies.values().forEach(SwarmNode::shutdown);
    for (int peer = 0; peer < listed; peer++) {
      Path current = quarantine(peer).resolveSibling("swarm");
      Files.move(current, quarantine(peer).resolve("later"));
      Files.move(quarantine(peer).resolve(old), current);
    }
    for (int peer = 0; peer < listed; peer++) {
      start(peer);
    }

    assertEquals(old, awaitSwarmOtherThan(""));
    await("three tasks run again", () -> running.size() == 3);
    assertEquals(3, running.stream().map(task -> task.task().getNodeId()).distinct().count());
  }

  @Test
  void rollingReplacementKeepsTheSwarmIfItWaitsAndFormsANewOneIfNot() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    String old = startSwarm(4);
    for (int peer = 0; peer < listed; peer++) {
      wipe(peer);
      start(peer).awaitReady(TIMEOUT);
    }
    assertEquals(old, awaitSwarmOtherThan(""));

    wipe(0);
    SwarmNode hasty = start(0);
    await("it has joined as a worker", () -> hasty.phase() == NodePhase.MEMBER);
    wipe(1);
    start(1);
    wipe(2);
    start(2);
    awaitSwarmOtherThan(old);
  }

  @Test
  void restoredSwarmKeepsItsWorkerAndPromotesItsFormerManagerAgain() throws IOException {
    assumeTrue(TestSuite.FULL, "needs the full suite");
    String old = startSwarm(4);
    String worker = copy(3).id();
    Backup backup = copy(0).backup();
    var file = new ByteArrayOutputStream();
    backup.writeTo(file);
    copy(2).close();
    wipe(0, 1);

    start(0)
        .restore(
            new ByteArrayInputStream(file.toByteArray()), backup.key(), nodes.address("copy0"));
    start(1);
    start(2);

    assertEquals(old, awaitSwarmOtherThan(""));
    assertEquals(worker, copy(3).id());
    assertTrue(copy(2).isManager());
  }

  private Bootstrap settings(int copy) {
    int port = HostPort.exact(addresses.get(copy)).port();
    Bootstrap settings =
        Bootstrap.of(addresses.subList(0, listed), "s".repeat(32))
            .withListen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    return disposableState ? settings.withDisposableState() : settings;
  }

  private SwarmNode start(int copy) throws IOException {
    return start(copy, settings(copy));
  }

  private SwarmNode start(int copy, Bootstrap settings) throws IOException {
    String name = "copy" + copy;
    Engine engine = SimpleEngine.of("shard", this::runTask);
    engines.put(copy, engine);
    SwarmNode node =
        nodes.start(
            SwarmNode.builder(nodes.dataDir(name))
                .hostname(name)
                .listen(nodes.address(name))
                .advertise(nodes.address(name))
                .engine(engine)
                .bootstrap(settings));
    copies.put(copy, node);
    return node;
  }

  private void runTask(TaskContext task) throws InterruptedException {
    running.add(task);
    try {
      new CountDownLatch(1).await();
    } finally {
      running.remove(task);
    }
  }

  private String startSwarm(int count) throws IOException {
    for (int copy = 0; copy < count; copy++) {
      start(copy);
    }
    return awaitSwarmOtherThan("");
  }

  private String awaitSwarmOtherThan(String old) {
    await(
        "all copies are ready in one swarm",
        () ->
            !copy(0).clusterId().orElse(old).equals(old)
                && copies.values().stream()
                    .allMatch(
                        node -> node.clusterId().equals(copy(0).clusterId()) && node.isReady()));
    return copy(0).clusterId().orElseThrow();
  }

  /** Ends the copy like its process's exit: the tasks end, but no manager learns of it. */
  private void exit(int copy) {
    copy(copy).close();
    Objects.requireNonNull(engines.get(copy)).close();
  }

  private void wipe(int... peers) throws IOException {
    for (int peer : peers) {
      copy(peer).shutdown();
      FileTrees.delete(nodes.dataDir("copy" + peer));
    }
  }

  private SwarmNode copy(int number) {
    return Objects.requireNonNull(copies.get(number));
  }

  private Path quarantine(int copy) {
    return nodes.dataDir("copy" + copy).resolve("quarantine");
  }

  private static boolean reportsSplit(SwarmNode manager) {
    return manager.diagnose().problems().stream().anyMatch(ProblemKind.SWARM_SPLIT::matches);
  }
}
