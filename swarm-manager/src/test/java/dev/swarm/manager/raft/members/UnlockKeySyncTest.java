package dev.swarm.manager.raft.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.store.Change;
import dev.swarm.manager.raft.storage.UnlockKey;
import docker.swarmkit.v1.EncryptionKey;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UnlockKeySyncTest {
  private static final Duration RETRY = Duration.ofSeconds(5);

  private final FakeCluster cluster = new FakeCluster();
  private final FakeClockEventLoop time = new FakeClockEventLoop();
  private final List<Optional<UnlockKey>> encrypted = new ArrayList<>();
  private boolean broken;

  private static UnlockKey key(int number) {
    byte[] bytes = new byte[32];
    bytes[0] = (byte) number;
    return new UnlockKey(bytes);
  }

  private UnlockKeySync sync(Optional<UnlockKey> inForce) {
    UnlockKeySync sync = syncBehind(inForce);
    sync.current();
    time.run();
    return sync;
  }

  private UnlockKeySync syncBehind(Optional<UnlockKey> inForce) {
    UnlockKeySync sync =
        new UnlockKeySync(
            time,
            inForce,
            key -> {
              encrypted.add(key);
              if (broken) {
                throw new IOException("no space left on device");
              }
            });
    cluster.listen(sync);
    return sync;
  }

  /** Sets the cluster's unlock key; 0 means none. */
  private void setUnlockKey(int number) {
    var object = docker.swarmkit.v1.Cluster.newBuilder().setId("c");
    if (number > 0) {
      object.addUnlockKeys(
          EncryptionKey.newBuilder()
              .setSubsystem("swarm-manager")
              .setKey(ByteString.copyFrom(key(number).bytes())));
    }
    cluster.commit(new Change.PutCluster(new Cluster("c", Meta.NONE, object.build())));
  }

  /** Simulates a restart from a snapshot that is older than the key on disk. */
  @Test
  void oldUnlockKeysSeenWhileCatchingUpDoNotTriggerReencryption() {
    UnlockKeySync sync = syncBehind(Optional.of(key(3)));
    setUnlockKey(0);
    time.run();
    setUnlockKey(1);
    time.run();
    assertEquals(List.of(), encrypted);
    setUnlockKey(3);
    sync.current();
    time.run();
    assertEquals(List.of(), encrypted);
    setUnlockKey(4);
    time.run();
    assertEquals(List.of(Optional.of(key(4))), encrypted);
  }

  @Test
  void missedKeyChangeIsAppliedAfterCatchingUp() {
    UnlockKeySync sync = syncBehind(Optional.of(key(3)));
    setUnlockKey(4);
    time.run();
    assertEquals(List.of(), encrypted);
    sync.current();
    time.run();
    assertEquals(List.of(Optional.of(key(4))), encrypted);
  }

  @Test
  void filesAreReencryptedOncePerKeyChange() {
    sync(Optional.empty());
    setUnlockKey(0);
    time.run();
    assertEquals(List.of(), encrypted);
    setUnlockKey(1);
    assertEquals(List.of(), encrypted, "files are not written on the log's thread");
    time.run();
    setUnlockKey(1);
    time.run();
    assertEquals(List.of(Optional.of(key(1))), encrypted);
    setUnlockKey(2);
    time.run();
    setUnlockKey(0);
    time.run();
    assertEquals(List.of(Optional.of(key(1)), Optional.of(key(2)), Optional.empty()), encrypted);
    assertTrue(time.isIdle());
  }

  @Test
  void unchangedKeyDoesNotTriggerReencryption() {
    sync(Optional.of(key(1)));
    setUnlockKey(1);
    time.run();
    assertEquals(List.of(), encrypted);
  }

  @Test
  void nodeChangesDoNotTriggerAKeyCheck() {
    sync(Optional.of(key(1)));
    cluster.put("n", NodeRole.WORKER, NodeRole.WORKER);
    assertTrue(time.isIdle());
  }

  @Test
  void keyFromARestoredSnapshotIsApplied() {
    setUnlockKey(1);
    sync(Optional.empty()).restored(cluster.snapshot());
    time.run();
    assertEquals(List.of(Optional.of(key(1))), encrypted);
  }

  @Test
  void failedWriteIsRetriedUntilItSucceeds() {
    sync(Optional.empty());
    broken = true;
    setUnlockKey(1);
    time.run();
    time.pass(RETRY.minusMillis(1));
    assertEquals(1, encrypted.size());
    time.pass(Duration.ofMillis(1));
    assertEquals(2, encrypted.size());
    broken = false;
    time.pass(RETRY);
    assertEquals(3, encrypted.size());
    time.pass(Duration.ofMinutes(1));
    assertEquals(3, encrypted.size());
    assertEquals(Optional.of(key(1)), encrypted.getLast());
  }

  @Test
  void failedReencryptionIsRetriedWithTheLatestUnlockKey() {
    sync(Optional.empty());
    broken = true;
    setUnlockKey(1);
    time.run();
    setUnlockKey(2);
    broken = false;
    time.pass(Duration.ofMinutes(1));
    assertEquals(List.of(Optional.of(key(1)), Optional.of(key(2))), encrypted);
  }

  @Test
  void clusterUpdateRetriesAFailedWriteImmediately() {
    sync(Optional.empty());
    broken = true;
    setUnlockKey(1);
    time.run();
    broken = false;
    setUnlockKey(1);
    time.run();
    assertEquals(2, encrypted.size());
    time.pass(Duration.ofMinutes(1));
    assertEquals(2, encrypted.size());
  }

  /** The failed write may be half done, so the files must be rewritten with the old key. */
  @Test
  void revertingTheKeyAfterAFailedWriteRewritesTheFiles() {
    sync(Optional.of(key(1)));
    broken = true;
    setUnlockKey(2);
    time.run();
    broken = false;
    setUnlockKey(1);
    time.pass(Duration.ofMinutes(1));
    assertEquals(List.of(Optional.of(key(2)), Optional.of(key(1))), encrypted);
  }
}
