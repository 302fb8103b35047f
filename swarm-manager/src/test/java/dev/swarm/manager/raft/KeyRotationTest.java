package dev.swarm.manager.raft;

import static dev.swarm.manager.raft.RaftTestCluster.bytes;
import static dev.swarm.manager.raft.RaftTestCluster.done;
import static dev.swarm.manager.raft.RaftTestCluster.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.manager.raft.RaftOptions.Start;
import dev.swarm.manager.raft.RaftTestCluster.Manager;
import dev.swarm.manager.raft.storage.DataKeys;
import dev.swarm.manager.raft.storage.KeyRing;
import io.grpc.inprocess.InProcessChannelBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyRotationTest {
  private final Path directory;
  private final RaftTestCluster cluster;
  private final long firstKey;

  KeyRotationTest(@TempDir Path directory) {
    this.directory = directory;
    cluster = new RaftTestCluster(directory, o -> o.withSnapshots(5, 1 << 30, 3, 100));
    firstKey = cluster.storedKeys("one").ids().getFirst();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void rotate(String entry) {
    done(cluster.leader().log().proposeWithNewKey(bytes(entry)));
  }

  private static void awaitEntry(Manager manager, String entry) {
    manager.stateMachine().await(entry, machine -> machine.entries().contains(entry));
  }

  private void retire(Manager manager) throws IOException {
    assertTrue(manager.log().keys().hasSupersededKeys());
    manager.log().retireKeys(() -> cluster.leader().propose("nothing"));
    assertFalse(manager.log().keys().hasSupersededKeys());
  }

  /** Each encrypted entry and snapshot frame contains its key's ID. */
  private boolean hasDataOf(String manager, long key) throws IOException {
    String id =
        new String(ByteBuffer.allocate(8).putLong(key).array(), StandardCharsets.ISO_8859_1);
    try (Stream<Path> files = Files.walk(cluster.home(manager))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(id)) {
          return true;
        }
      }
    }
    return false;
  }

  @Test
  void retirementLeavesNoEntryOrSnapshotOfTheOldKey() throws IOException {
    Manager one = cluster.bootstrap("one");
    Manager two = cluster.join("two");
    for (int i = 0; i < 12; i++) {
      one.propose("entry " + i);
    }
    var _ = cluster.awaitSnapshot("one");
    rotate("rotated");
    awaitEntry(two, "rotated");

    for (Manager manager : List.of(two, one)) {
      retire(manager);
    }
    List<String> entries = one.stateMachine().entries();
    cluster.stop("one");
    cluster.stop("two");

    assertEquals(cluster.storedKeys("one").ids(), cluster.storedKeys("two").ids());
    assertEquals(1, cluster.storedKeys("one").ids().size());
    for (String manager : List.of("one", "two")) {
      assertFalse(hasDataOf(manager, firstKey), manager);
      assertTrue(hasDataOf(manager, cluster.storedKeys(manager).ids().getFirst()), manager);
      var _ = cluster.start(manager, Start.RESTART);
    }
    assertEquals(entries, cluster.leader().stateMachine().entries());
  }

  @Test
  void managerThatWasDownGetsTheKeysWithTheEntries() throws IOException {
    var _ = List.of(cluster.bootstrap("one"), cluster.join("two"), cluster.join("three"));
    cluster.stop("three");
    rotate("first");
    rotate("second");

    Manager three = cluster.start("three", Start.RESTART);
    awaitEntry(three, "second");

    assertEquals(3, cluster.storedKeys("three").ids().size());
    retire(three);
    assertEquals(
        List.of(cluster.storedKeys("one").ids().getFirst()), cluster.storedKeys("three").ids());
  }

  @Test
  void managerThatWasDownOrJoinsGetsTheKeyWithTheSnapshot() throws IOException {
    Manager one = cluster.bootstrap("one");
    var _ = List.of(cluster.join("two"), cluster.join("three"));
    cluster.stop("three");
    rotate("rotated");
    retire(one);

    for (Manager late : List.of(cluster.start("three", Start.RESTART), cluster.join("four"))) {
      awaitEntry(late, "rotated");
      retire(late);
      assertEquals(cluster.storedKeys("one").ids(), cluster.storedKeys(late.peer().id()).ids());
    }
    cluster.stop("three");
    assertFalse(hasDataOf("three", firstKey));
  }

  @Test
  void nextLeaderAndRestartedLeaderContinueWithTheNewKey() throws IOException {
    Manager one = cluster.bootstrap("one");
    Manager two = cluster.join("two");
    rotate("rotated");
    long newKey = cluster.storedKeys("one").ids().getFirst();
    assertNotEquals(firstKey, newKey);

    done(one.log().transferLeadership("two"));
    two.stateMachine().awaitLeading();
    assertTrue(two.log().keys().isProposalKey(newKey));

    cluster.stop("one");
    cluster.stop("two");
    var _ = List.of(cluster.start("one", Start.RESTART), cluster.start("two", Start.RESTART));
    assertTrue(cluster.leader().log().keys().isProposalKey(newKey));
  }

  @Test
  void keyThatCannotBeStoredEncryptsNothing() throws IOException {
    SecureRandom random = new SecureRandom();
    KeyRing keys =
        new KeyRing(
            DataKeys.create(random),
            _ -> {
              throw new IOException("the disk is full");
            },
            random);
    try (RatisLog log = soleManager(keys)) {
      RecordingStateMachine machine = new RecordingStateMachine();
      log.start(machine);
      machine.awaitLeading();

      assertEquals("the disk is full", failure(log.proposeWithNewKey(bytes("new"))).getMessage());
      done(log.propose(bytes("old")));

      assertEquals(List.of("old"), machine.entries());
      assertEquals(1, keys.all().ids().size());
    }
  }

  @Test
  void entryThatARotationOvertakesIsRejected() throws IOException {
    CompletableFuture<Runnable> duringEncryption = new CompletableFuture<>();
    SecureRandom random =
        new SecureRandom() {
          private boolean ran;

          @Override
          public void nextBytes(byte[] bytes) {
            super.nextBytes(bytes);
            if (duringEncryption.isDone() && !ran) {
              ran = true;
              duringEncryption.join().run();
            }
          }
        };
    try (RatisLog log = soleManager(new KeyRing(DataKeys.create(random), _ -> {}, random))) {
      RecordingStateMachine machine = new RecordingStateMachine();
      log.start(machine);
      machine.awaitLeading();

      duringEncryption.complete(() -> done(log.proposeWithNewKey(bytes("new"))));
      Throwable rejected = failure(log.propose(bytes("late")));
      done(log.propose(bytes("next")));

      assertTrue(rejected.toString().contains("key has just changed"), rejected::toString);
      assertEquals(List.of("new", "next"), machine.entries());
    }
  }

  private RatisLog soleManager(KeyRing keys) {
    Peer self = new Peer("sole", "sole:2377");
    return new RatisLog(
        RaftOptions.of(directory.resolve("sole"), RaftTestCluster.CLUSTER, self, Start.NEW_CLUSTER),
        keys,
        peer -> InProcessChannelBuilder.forName(peer.address()).build());
  }
}
