package dev.swarm.cli.daemon;

import static dev.swarm.cli.daemon.InProcessNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.core.control.node.ReadmissionGate;
import dev.swarm.node.Backup;
import dev.swarm.node.RestoreRequest;
import dev.swarm.v1.FinishRestoreRequest;
import dev.swarm.v1.RecoveryGrpc;
import dev.swarm.worker.api.NodeStateException;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import dev.swarm.worker.identity.NodeDirectory;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RemoveNodeRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class RestoreTest {
  private final InProcessNodes nodes;

  RestoreTest(@TempDir Path disk) {
    nodes = new InProcessNodes(disk);
  }

  @AfterEach
  void end() {
    nodes.close();
  }

  private record SavedBackup(String key, byte[] file) {
    static SavedBackup of(TestNode manager) throws IOException {
      Backup backup = manager.node().backup("");
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      backup.writeTo(file);
      return new SavedBackup(backup.key(), file.toByteArray());
    }

    RestoreRequest at(TestNode node) {
      return new RestoreRequest("", node.address(), "", key, new ByteArrayInputStream(file));
    }
  }

  private static boolean isReady(TestNode asked, String id) {
    return asked.nodes().stream()
        .filter(node -> node.getId().equals(id))
        .anyMatch(node -> node.getStatus().getState() == NodeStatus.State.READY);
  }

  private static void finish(TestNode manager) {
    var _ =
        RecoveryGrpc.newBlockingStub(manager.node().channel())
            .finishRestore(FinishRestoreRequest.getDefaultInstance());
  }

  private static List<?> waiting(TestNode manager) {
    return ReadmissionGate.waiting(manager.node().manager().orElseThrow().requests().snapshot());
  }

  private static void readmit(TestNode manager, TestNode worker) {
    assertEquals("", manager.node().client().nodes().readmit(worker.id()));
  }

  private static void forceRemove(TestNode manager, TestNode worker) {
    var request = RemoveNodeRequest.newBuilder().setNodeId(worker.id()).setForce(true).build();
    var _ = ControlGrpc.newBlockingStub(manager.node().channel()).removeNode(request);
  }

  private static void assertNeedsReadmission(Executable call) {
    String error = assertThrows(RuntimeException.class, call).toString();
    assertTrue(error.contains("swarm node readmit"), error);
  }

  @Test
  void nodeThatWasRemovedAfterTheBackupGetsNoSession() throws IOException {
    TestNode lost = nodes.initialized("lost");
    TestNode removed = nodes.joined("removed", lost, NodeRole.WORKER);
    TestNode absent = nodes.joined("absent", lost, NodeRole.WORKER);
    SavedBackup backup = SavedBackup.of(lost);
    forceRemove(lost, removed);
    lost.close();
    TestNode found = nodes.node("found");
    var _ = found.node().restore(backup.at(found));

    assertNeedsReadmission(() -> removed.node().rejoin(List.of(found.address()), ""));
    assertNeedsReadmission(() -> finish(found));
    forceRemove(found, removed);
    finish(found);

    // Neither the restore's end nor an update that drops a node's labels readmits that node.
    found.node().client().nodes().update(absent.id(), NodeSpec.Builder::clearAnnotations);
    assertNeedsReadmission(() -> absent.node().rejoin(List.of(found.address()), ""));
    assertFalse(isReady(found, absent.id()));
    readmit(found, absent);
    absent.node().rejoin(List.of(found.address()), "");
  }

  @Test
  void workersReconnectAfterARestoreAtTheLostManagersAddress() throws IOException {
    TestNode lost = nodes.initialized("lost");
    TestNode worker = nodes.joined("worker", lost, NodeRole.WORKER);
    Cluster before = lost.cluster();
    SavedBackup backup = SavedBackup.of(lost);
    TestNode late = nodes.joined("late", lost, NodeRole.WORKER);
    String workerId = worker.id();
    lost.close();

    TestNode found = nodes.node("found", lost.address());
    String id = found.node().restore(backup.at(found));
    Cluster after = found.cluster();
    assertEquals(id, found.id());
    assertEquals(before.getId(), after.getId());
    assertEquals(
        before.getRootCa().toBuilder().clearJoinTokens().build(),
        after.getRootCa().toBuilder().clearJoinTokens().build());
    assertNotEquals(before.getRootCa().getJoinTokens(), after.getRootCa().getJoinTokens());
    assertTrue(after.getMeta().getVersion().getIndex() >= 1L << 40);
    await("both workers are refused", () -> waiting(found).size() == 2);
    readmit(found, worker);
    readmit(found, late);
    await("the worker is back", () -> isReady(found, workerId));
    await("so is one that the backup does not know", () -> isReady(found, late.id()));
    finish(found);
    await("the worker goes on", () -> isReady(found, workerId));
    assertFalse(found.cluster().getHoldsStill());

    // A manager that joins later receives the restored state.
    TestNode second = nodes.joined("second", found, NodeRole.MANAGER);
    await("there are two managers", () -> found.hasManager(second));
    int all = found.nodes().size();
    await(
        "the second has it all",
        () -> second.node().manager().orElseThrow().requests().snapshot().nodes().size() == all);
  }

  @Test
  void followerCreatesBackupsOnlyWhileThereIsALeader() throws IOException {
    TestNode first = nodes.initialized("first");
    TestNode second = nodes.joined("second", first, NodeRole.MANAGER);
    await("there are two managers", () -> first.hasManager(second));
    long version = first.cluster().getMeta().getVersion().getIndex();
    SavedBackup backup = SavedBackup.of(second);
    first.close();
    SwarmException refused =
        assertThrows(UnavailableException.class, () -> second.node().backup(""));
    assertTrue(
        String.valueOf(refused.getMessage()).contains("without a leader"),
        String.valueOf(refused.getMessage()));
    second.close();
    TestNode found = nodes.node("found");
    var _ = found.node().restore(backup.at(found));
    assertTrue(found.cluster().getMeta().getVersion().getIndex() > version);
    assertEquals(3, found.nodes().size());
  }

  @Test
  void restoredManagerKeepsItsStateAcrossARestart() throws IOException {
    TestNode lost = nodes.initialized("lost");
    SavedBackup backup = SavedBackup.of(lost);
    lost.close();
    TestNode found = nodes.node("found");
    var _ = found.node().restore(backup.at(found));
    finish(found);
    long version = found.cluster().getMeta().getVersion().getIndex();
    found.restart();
    await("it leads again", () -> found.cluster().getMeta().getVersion().getIndex() >= version);
  }

  @Test
  void workerRejoinsTheRestoredManagerAndRejectsTheOldOne() throws IOException {
    TestNode lost = nodes.initialized("lost");
    TestNode worker = nodes.joined("worker", lost, NodeRole.WORKER);
    SavedBackup backup = SavedBackup.of(lost);
    lost.close();
    TestNode found = nodes.node("found");
    var _ = found.node().restore(backup.at(found));
    readmit(found, worker);
    worker.node().rejoin(List.of(found.address()), "");
    await("the worker is back", () -> isReady(found, worker.id()));

    // The worker rejects a leftover manager from before the restore.
    lost.restart();
    await("the old manager leads its own swarm", () -> !lost.nodes().isEmpty());
    SwarmException refused =
        assertThrows(
            UnavailableException.class, () -> worker.node().rejoin(List.of(lost.address()), ""));
    assertTrue(
        String.valueOf(refused.getMessage()).contains("left over"),
        String.valueOf(refused.getMessage()));
    await("the worker is where it was", () -> isReady(found, worker.id()));
    await("and nowhere else", () -> !isReady(lost, worker.id()));
  }

  @Test
  void workerFollowsASecondRestoreOfOneBackupAndRejectsTheFirst() throws IOException {
    TestNode lost = nodes.initialized("lost");
    TestNode worker = nodes.joined("worker", lost, NodeRole.WORKER);
    SavedBackup backup = SavedBackup.of(lost);
    lost.close();
    TestNode first = nodes.node("first");
    for (TestNode manager : List.of(first, nodes.node("second"))) {
      var _ = manager.node().restore(backup.at(manager));
      readmit(manager, worker);
      worker.node().rejoin(List.of(manager.address()), "");
    }

    SwarmException refused =
        assertThrows(
            UnavailableException.class, () -> worker.node().rejoin(List.of(first.address()), ""));
    assertTrue(refused.toString().contains("left over"), refused::toString);
  }

  @Test
  void restoreKeepsAutolockAndTheUnlockKey() throws IOException {
    TestNode lost = nodes.initialized("lost");
    lost.enableAutolock();
    String unlock = lost.node().unlockKey();
    SavedBackup backup = SavedBackup.of(lost);
    lost.close();
    TestNode found = nodes.node("found");
    var _ = found.node().restore(backup.at(found));
    assertEquals(unlock, found.node().unlockKey());
    await(
        "its key is sealed",
        () ->
            new NodeDirectory(found.dataDir, new java.security.SecureRandom())
                .identity()
                .isLocked());
    found.restart();
    assertThrows(NodeStateException.class, () -> found.node().backup(""));
    found.node().unlock(unlock);
    assertNotEquals("", found.cluster().getId());
  }

  @Test
  void invalidRestoreIsRejectedWithAReason() throws IOException {
    TestNode manager = nodes.initialized("manager");
    SavedBackup backup = SavedBackup.of(manager);
    assertTrue(refusal(manager, backup).contains("already part of a swarm"));

    TestNode outside = nodes.node("outside");
    String other = SavedBackup.of(manager).key();
    assertTrue(refusal(outside, new SavedBackup(other, backup.file())).contains("not the key"));
    assertTrue(refusal(outside, new SavedBackup("", backup.file())).contains("SWMBKP-1-"));
    assertTrue(
        refusal(outside, new SavedBackup(other, new byte[100])).contains("not a swarm backup"));
    byte[] damaged = backup.file().clone();
    damaged[damaged.length / 2]++;
    assertTrue(refusal(outside, new SavedBackup(backup.key(), damaged)).contains("damaged"));
    assertThrows(NodeStateException.class, () -> outside.node().backup(""));
    assertEquals("", outside.id());
  }

  private static String refusal(TestNode node, SavedBackup backup) {
    return String.valueOf(
        assertThrows(SwarmException.class, () -> node.node().restore(backup.at(node)))
            .getMessage());
  }
}
