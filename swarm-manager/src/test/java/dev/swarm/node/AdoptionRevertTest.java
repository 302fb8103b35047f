package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.TIMEOUT;
import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.client.Specs.container;
import static dev.swarm.testing.DockerStateBuilder.MANAGER_ID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.loop.adopt.LostChange;
import dev.swarm.core.loop.adopt.RevertPreview;
import dev.swarm.core.net.HostPort;
import dev.swarm.node.adopt.AdoptRequest;
import dev.swarm.node.adopt.Adoption;
import dev.swarm.node.adopt.AdoptionStatus.Phase;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.testing.DockerDirectoryWriter;
import dev.swarm.testing.DockerStateBuilder;
import dev.swarm.worker.api.ConflictException;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.InvalidUnlockKeyException;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.identity.NodeDirectory;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.RestartPolicy;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Converts Docker workers, and reverts adoptions, with real nodes. */
class AdoptionRevertTest {
  private static final String WORKER_ID = "dockerworker0000000000001";
  private static final String TASK_ID = "task000000000000000000001";

  private final Path root;
  private final Path managerFrom;
  private final Path workerFrom;
  private final EmbeddedNodes nodes;
  private final DockerStateBuilder docker;

  AdoptionRevertTest(@TempDir Path directory) throws IOException {
    root = directory.toRealPath();
    managerFrom = root.resolve("docker/swarm");
    workerFrom = root.resolve("docker-worker/swarm");
    nodes = new EmbeddedNodes(root);
    docker = new DockerStateBuilder(nodes.address("manager1"));
  }

  @AfterEach
  void closeNodes() {
    nodes.close();
  }

  /** Adds a labelled worker with a running task that the managers would never restart. */
  private void addWorker() {
    docker.worker(WORKER_ID, "worker");
    Node.Builder node = docker.build().nodes().getLast().toBuilder();
    node.getSpecBuilder().getAnnotationsBuilder().putLabels("db", "true");
    Service.Builder service = Service.newBuilder().setId("service000000000000000001");
    var spec = service.getSpecBuilder();
    spec.getAnnotationsBuilder().setName("db");
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage("postgres");
    spec.getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.NONE);
    spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.labels.db==true");
    Task.Builder task =
        Task.newBuilder()
            .setId(TASK_ID)
            .setServiceId(service.getId())
            .setServiceAnnotations(spec.getAnnotations())
            .setSpec(spec.getTask())
            .setSlot(1)
            .setNodeId(WORKER_ID)
            .setDesiredState(TaskState.RUNNING);
    task.getStatusBuilder().setState(TaskState.RUNNING);
    docker.put(node.build(), service.build(), task.build());
  }

  private FileTree writeManager() throws IOException {
    DockerDirectoryWriter.of(docker.build()).write(managerFrom);
    return FileTree.of(managerFrom);
  }

  private FileTree writeWorker() throws IOException {
    DockerDirectoryWriter.of(docker.build()).asWorker(WORKER_ID).write(workerFrom);
    Files.writeString(workerFrom.resolve("docker-state.json"), "{\"ListenAddr\":\"0.0.0.0:2377\"}");
    return FileTree.of(workerFrom);
  }

  private SwarmNode adoptManager(SwarmNode.Builder builder) throws IOException {
    SwarmNode node = nodes.start(builder);
    node.adoption()
        .adopt(request(managerFrom).withUnlockKey(docker.unlockKey()).withGrace(Duration.ZERO));
    await("the hold has ended", () -> node.adoption().status().phase() == Phase.ADOPTED);
    return node;
  }

  private static AdoptRequest request(Path from) {
    return AdoptRequest.defaults().withFrom(from);
  }

  private SwarmNode start(String name, Engine engine) throws IOException {
    return nodes.start(builder(name, engine));
  }

  private SwarmNode.Builder builder(String name, Engine engine) {
    return SwarmNode.builder(nodes.dataDir(name))
        .hostname(name)
        .listen(nodes.address(name))
        .engine(engine);
  }

  private static List<String> tasksOf(Engine engine) {
    return engine.list().toCompletableFuture().join();
  }

  private static void assertRefused(SwarmNode node, String unlockKey, String cause) {
    NodePhase before = node.phase();
    assertFalse(node.adoption().previewRevert(unlockKey).allowed());
    var error = assertThrows(ConflictException.class, () -> node.adoption().revert(unlockKey));
    assertTrue(error.commandLineMessage().contains(cause), error.getMessage());
    assertEquals(before, node.phase());
  }

  private void assertReverted(SwarmNode node, String name, Path from, FileTree original) {
    assertEquals(original, FileTree.of(from));
    assertFalse(Files.exists(from.resolveSibling("swarm.adopted")));
    assertEquals(NodePhase.INACTIVE, node.phase());
    assertEquals(Phase.NONE, node.adoption().status().phase());
    assertFalse(Files.exists(nodes.dataDir(name).resolve("swarm")));
  }

  @Test
  void workerKeepsItsTaskThroughConversionPromotionAndTheManagersRevert() throws Exception {
    addWorker();
    docker.autolock();
    FileTree managerFiles = writeManager();
    FileTree workerFiles = writeWorker();
    Engine own = nodes.engine();
    SwarmNode manager = adoptManager(builder("manager1", own));
    assertEquals(List.of(), manager.adoption().previewRevert("").changes());
    SwarmClient client = manager.client();
    var early = assertThrows(SwarmException.class, () -> client.nodes().promote(WORKER_ID));
    assertTrue(early.commandLineMessage().contains("swarm adopt"), early.getMessage());
    Engine engine = nodes.engine();
    SwarmNode worker = start("worker", engine);
    assertTrue(worker.adoption().check(request(workerFrom)).isReady());

    assertEquals(Phase.ADOPTED, worker.adoption().adopt(request(workerFrom)).phase());

    assertEquals(WORKER_ID, worker.id());
    await("the task runs again", () -> tasksOf(engine).equals(List.of(TASK_ID)));
    Node node = client.nodes().awaitReady(WORKER_ID, TIMEOUT);
    assertEquals(Map.of("db", "true"), node.getSpec().getAnnotations().getLabelsMap());

    client.nodes().promote(WORKER_ID);
    assertRefused(manager, "", "other managers (worker)");
    await("the worker is a voter", () -> client.nodes().get(WORKER_ID).hasManagerStatus());
    assertEquals(
        nodes.address("worker"), client.nodes().get(WORKER_ID).getManagerStatus().getAddr());
    assertRefused(worker, "", "swarm node demote " + WORKER_ID);
    await("the demotion is accepted", () -> client.nodes().demote(WORKER_ID) != null);
    await("the worker can be reverted", () -> worker.adoption().previewRevert("").allowed());
    assertEquals(
        List.of(TASK_ID + " RUNNING"),
        client.tasks().ofService("db").stream()
            .map(task -> task.getId() + " " + task.getStatus().getState())
            .toList());

    Path setAside = workerFrom.resolveSibling("swarm.adopted");
    assertEquals(workerFiles, FileTree.of(setAside));
    assertEquals(Phase.FINISHED, worker.adoption().finish().phase());
    assertFalse(Files.exists(setAside));
    assertThrows(ConflictException.class, () -> worker.adoption().revert(""));
    manager
        .client()
        .services()
        .create(container("web", "nginx").constraint("node.id==" + MANAGER_ID))
        .awaitRunning(TIMEOUT);

    Path other = Files.createDirectories(managerFrom.resolve("certificates"));
    assertRefused(manager, "", "is not empty");
    Files.delete(other); // leaves the empty directory that a restarted engine creates
    RevertPreview preview = manager.adoption().previewRevert("");
    assertEquals(List.of("web"), preview.changes().stream().map(LostChange::name).toList());
    assertTrue(preview.warnings().getFirst().contains("current unlock key"));
    assertTrue(preview.nextSteps().toString().contains("docker swarm unlock"));
    assertFalse(preview.toString().contains(docker.unlockKey()));

    assertEquals(Phase.NONE, manager.adoption().revert("").phase());

    assertReverted(manager, "manager1", managerFrom, managerFiles);
    assertEquals(List.of(), tasksOf(own));
    assertEquals(List.of(TASK_ID), tasksOf(engine));
    int port = HostPort.exact(nodes.address("manager1")).port();
    new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1")).close();
    assertThrows(ConflictException.class, () -> manager.adoption().revert(""));
  }

  @Test
  void revertCompletesAfterACrashAtEveryStepOfAnAdoptionOrARevert() throws Exception {
    docker.autolock();
    FileTree original = writeManager();
    Map<String, FileTree> crashes = Collections.synchronizedMap(new LinkedHashMap<>());
    try (SwarmNode first =
        adoptManager(
            nodes
                .builder("manager1")
                .adoptionCheckpoint(step -> crashes.put(step, FileTree.of(root))))) {
      first.adoption().revert("");
    }
    assertTrue(
        crashes.keySet().containsAll(List.of("journal", "reverting", "removed", "moved-back")));

    for (var crash : crashes.entrySet()) {
      crash.getValue().restore(root);
      try (SwarmNode node = nodes.start("manager1")) {
        if (Files.exists(managerFrom) || crash.getKey().equals("reverting")) {
          assertEquals(NodePhase.INACTIVE, node.phase(), crash.getKey());
        }
        node.adoption().revert(node.phase() == NodePhase.LOCKED ? docker.unlockKey() : "");
        assertReverted(node, "manager1", managerFrom, original);
      }
    }
    Objects.requireNonNull(crashes.get("hold-ended")).restore(root);
    assertLockedFailedOrDepartedManagerIsCheckedFromItsFiles(original);
  }

  private void assertLockedFailedOrDepartedManagerIsCheckedFromItsFiles(FileTree original)
      throws IOException {
    NodeDirectory files = new NodeDirectory(nodes.dataDir("manager1"), new SecureRandom());
    NodeDirectory.State alone = files.state().orElseThrow();
    FileTree adopted = FileTree.of(root);
    String key = docker.unlockKey();

    try (SwarmNode locked = nodes.start("manager1")) {
      Adoption adoption = locked.adoption();
      assertThrows(InvalidUnlockKeyException.class, () -> adoption.revert(""));
      assertThrows(
          InvalidUnlockKeyException.class, () -> adoption.revert("SWMKEY-1-" + "A".repeat(43)));
      assertFalse(adoption.previewRevert(key).compared());
      assertEquals(adopted, FileTree.of(root));

      files.store(new NodeDirectory.State(alone.listen(), "127.0.0.1:1", "", alone.managers()));
      assertRefused(locked, key, "no longer know Docker's address");
      files.store(alone.knowing(HostPort.exact("127.0.0.1:1")));
      assertRefused(locked, key, "other managers (127.0.0.1:1)");
      locked.leave(true);
      assertRefused(locked, key, "left a swarm that had other managers");
    }

    adopted.restore(root);
    Files.writeString(files.root().resolve("certificates/swarm-node.key"), "damaged");
    SwarmNode failed = nodes.start("manager1");
    assertEquals(NodePhase.FAILED, failed.phase());
    failed.adoption().revert(key);
    assertReverted(failed, "manager1", managerFrom, original);
  }

  @Test
  void workerWithoutAUsableManagerAddressIsNotAdopted() throws Exception {
    addWorker();
    writeWorker();
    Adoption adoption = nodes.start("worker").adoption();
    for (String managers : List.of("[]", "[{\"node_id\":\"m\",\"addr\":\"no address:x\"}]")) {
      Files.writeString(workerFrom.resolve("state.json"), managers);
      FileTree before = FileTree.of(root);

      assertThrows(InvalidRequestException.class, () -> adoption.adopt(request(workerFrom)));
      assertEquals(before, FileTree.of(root));
    }
  }
}
