package dev.swarm.cli.daemon;

import static dev.swarm.cli.daemon.InProcessNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.UnlockKeyText;
import dev.swarm.manager.raft.storage.DataKeys;
import dev.swarm.manager.raft.storage.DataKeysFile;
import dev.swarm.manager.raft.storage.LockedException;
import dev.swarm.manager.raft.storage.UnlockKey;
import dev.swarm.node.Backup;
import dev.swarm.node.InitRequest;
import dev.swarm.node.RestoreRequest;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.identity.IdentityFiles;
import dev.swarm.worker.identity.KeyPassphrase;
import dev.swarm.worker.identity.MembershipFiles;
import dev.swarm.worker.identity.NodeDirectory;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a manager's key files match the autolock setting as soon as a command returns. */
class AutolockTest {
  private static final String AUTOLOCK = "{\"EncryptionConfig\":{\"AutoLockManagers\":%b}}";

  private final SecureRandom random = new SecureRandom();
  private final InProcessNodes nodes;

  AutolockTest(@TempDir Path disk) {
    nodes = new InProcessNodes(disk);
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  private static void initLocked(TestNode node, boolean forceNewCluster) {
    var _ =
        node.node()
            .init(
                new InitRequest(
                    "",
                    node.address(),
                    "",
                    0,
                    forceNewCluster,
                    UnaryOperator.identity(),
                    true,
                    NodeSpec.Availability.ACTIVE,
                    List.of(),
                    0));
  }

  private TestNode lockedManager() throws IOException {
    TestNode first = nodes.node("first");
    initLocked(first, false);
    return first;
  }

  private NodeDirectory directory(TestNode node) {
    return new NodeDirectory(node.dataDir, random);
  }

  private DataKeysFile logKeys(TestNode node) {
    return new DataKeysFile(directory(node).manager().resolve("log-keys"), random);
  }

  private void assertEncrypted(TestNode node, String key) throws IOException, CredentialException {
    IdentityFiles identity = directory(node).identity();
    assertTrue(identity.isLocked(), "the private key is encrypted");
    assertTrue(logKeys(node).isEncrypted(), "the Raft log's keys are encrypted");
    identity.lock(Optional.of(key));
    assertEquals(node.id(), identity.load().orElseThrow().nodeId());
    var _ = logKeys(node).load(Optional.of(new UnlockKey(UnlockKeyText.parse(key))));
  }

  private void assertClearText(TestNode node) throws IOException {
    assertFalse(directory(node).identity().isLocked());
    assertFalse(logKeys(node).isEncrypted());
  }

  @Test
  void managerRestartedRightAfterAutolockInitIsLocked() throws Exception {
    TestNode first = lockedManager();
    String key = first.node().unlockKey();
    assertEncrypted(first, key);

    first.restart();

    assertEquals(LocalNodeStatus.State.LOCKED, first.node().status().state());
    first.node().unlock(key);
    assertEquals(key, first.node().unlockKey());
  }

  @Test
  void initWithoutAutolockAfterLeavingALockedSwarmStoresPlaintextKeys() throws Exception {
    TestNode node = lockedManager();
    node.node().leave(true);
    assertFalse(Files.exists(node.dataDir.resolve("swarm")));

    String id = node.init();

    assertClearText(node);
    node.restart();
    assertEquals(LocalNodeStatus.State.ACTIVE, node.node().status().state());
    assertEquals(id, node.id());
  }

  @Test
  void joiningManagerEncryptsItsKeysAndJoiningWorkerDoesNot() throws Exception {
    TestNode first = lockedManager();

    assertFalse(directory(nodes.joined("worker", first, NodeRole.WORKER)).identity().isLocked());
    assertEncrypted(nodes.joined("second", first, NodeRole.MANAGER), first.node().unlockKey());
  }

  @Test
  void promotionEncryptsTheNodeKeyAndDemotionDecryptsIt() throws Exception {
    TestNode first = lockedManager();
    TestNode second = nodes.joined("second", first, NodeRole.WORKER);

    first.setDesiredRole(second, NodeRole.MANAGER);
    await("the certificate is a manager's", () -> second.node().status().manager());
    assertTrue(directory(second).identity().isLocked());
    await("the Raft log's keys are stored", () -> logKeys(second).exists());
    assertEncrypted(second, first.node().unlockKey());

    await("the node is a voter", () -> first.hasManager(second));
    first.setDesiredRole(second, NodeRole.WORKER);
    await("the Raft log is deleted", () -> !Files.exists(directory(second).manager()));
    assertFalse(directory(second).identity().isLocked());
  }

  @Test
  void restoreOfALockedSwarmEncryptsTheKeys() throws Exception {
    TestNode lost = lockedManager();
    String key = lost.node().unlockKey();
    Backup backup = lost.node().backup("");
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    backup.writeTo(file);
    lost.close();
    TestNode next = nodes.node("next");

    var _ =
        next.node()
            .restore(
                new RestoreRequest(
                    "",
                    next.address(),
                    "",
                    backup.key(),
                    new ByteArrayInputStream(file.toByteArray())));

    assertEncrypted(next, key);
  }

  @Test
  void forceNewClusterWithAutolockEncryptsTheKeys() throws Exception {
    TestNode node = nodes.initialized("first");

    initLocked(node, true);

    assertEncrypted(node, node.node().unlockKey());
  }

  @Test
  void autolockChangesAreOnDiskBeforeTheManagerResponds() throws Exception {
    TestNode first = nodes.initialized("first");
    assertLockChangesAreStored(first);
    assertLockChangesAreStored(nodes.joined("second", first, NodeRole.MANAGER));
  }

  private void assertLockChangesAreStored(TestNode manager) throws Exception {
    try (NodeApiFixture api = new NodeApiFixture(manager)) {
      assertEquals("", api.updateCluster("", AUTOLOCK.formatted(true)));
      String key = manager.node().unlockKey();
      assertEncrypted(manager, key);

      assertEquals("", api.updateCluster("&rotateManagerUnlockKey=true", "{}"));
      assertNotEquals(key, manager.node().unlockKey());
      assertEncrypted(manager, manager.node().unlockKey());

      assertEquals("", api.updateCluster("", AUTOLOCK.formatted(false)));
      assertClearText(manager);
    }
  }

  @Test
  void eachNewUnlockKeyReplacesTheRaftLogsKey() throws Exception {
    TestNode first = nodes.initialized("first");
    List<TestNode> managers = List.of(first, nodes.joined("second", first, NodeRole.MANAGER));
    List<Long> seen = new ArrayList<>(dataKeys(first));
    try (NodeApiFixture api = new NodeApiFixture(first)) {
      assertEquals("", api.updateCluster("", AUTOLOCK.formatted(true)));
      awaitNewDataKey(managers, seen);
      assertEquals("", api.updateCluster("&rotateManagerUnlockKey=true", "{}"));
      awaitNewDataKey(managers, seen);

      assertEquals("", api.updateCluster("&rotateWorkerToken=true", "{}"));
      assertEquals("", api.updateCluster("", AUTOLOCK.formatted(false)));
      assertEquals(List.of(seen.getLast()), dataKeys(first));
    }
  }

  private void awaitNewDataKey(List<TestNode> managers, List<Long> seen) throws Exception {
    await("the old key is deleted", () -> dataKeys(managers.getFirst()).size() == 1);
    List<Long> keys = dataKeys(managers.getFirst());
    assertFalse(seen.containsAll(keys));
    await("the follower has only the new key", () -> dataKeys(managers.getLast()).equals(keys));
    seen.addAll(keys);
  }

  /** Returns nothing while the file still has another unlock key. */
  private List<Long> dataKeys(TestNode node) {
    try {
      String key = node.node().unlockKey();
      return DataKeys.load(
              directory(node).manager().resolve("log-keys"),
              key.isEmpty()
                  ? Optional.empty()
                  : Optional.of(new UnlockKey(UnlockKeyText.parse(key))))
          .ids();
    } catch (LockedException e) {
      return List.of();
    } catch (IOException | CredentialException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void enablingAutolockReturns500IfKeysCannotBeWritten() throws Exception {
    TestNode node = nodes.initialized("first");
    Path blocker = directory(node).manager().resolve("log-keys.next/blocker");
    Files.createDirectories(blocker);

    try (NodeApiFixture api = new NodeApiFixture(node)) {
      String reply = api.updateCluster("", AUTOLOCK.formatted(true));
      assertTrue(reply.startsWith("500 the swarm was updated, but this manager did not"), reply);
    }
  }

  @Test
  void certificateRenewalWithAutolockOnEncryptsAPlaintextKey() throws Exception {
    TestNode node = nodes.initialized("first");
    node.close();
    NodeIdentity identity = directory(node).identity().load().orElseThrow();
    KeyPassphrase key = new KeyPassphrase(new byte[UnlockKeyText.KEY_BYTES]);

    try (var files = new MembershipFiles(directory(node), identity, Optional.empty())) {
      files.storeRenewed(identity, _ -> Optional.of(key));
    }

    node.restart();
    assertEquals(LocalNodeStatus.State.LOCKED, node.node().status().state());
  }

  @Test
  void membershipFilesAreNotWrittenAfterLeaving() throws Exception {
    TestNode node = nodes.initialized("first");
    NodeDirectory directory = directory(node);
    NodeDirectory.State state = directory.state().orElseThrow();
    MembershipFiles files =
        new MembershipFiles(directory, directory.identity().load().orElseThrow(), Optional.empty());
    node.node().leave(true);
    files.close();
    directory.create();

    files.store(state);
    assertThrows(IOException.class, () -> files.encryptWith(Optional.empty()));

    assertEquals(Optional.empty(), directory.state());
    assertEquals(Optional.empty(), directory.identity().load());
  }
}
