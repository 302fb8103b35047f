package dev.swarm.manager.adopt;

import static dev.swarm.manager.adopt.Fixtures.ONE_MANAGER;
import static dev.swarm.manager.adopt.Fixtures.assertFails;
import static dev.swarm.manager.adopt.Fixtures.overwrite;
import static dev.swarm.manager.adopt.Fixtures.read;
import static dev.swarm.manager.adopt.Fixtures.resize;
import static dev.swarm.manager.adopt.Fixtures.secret;
import static dev.swarm.manager.adopt.Fixtures.secretCreation;
import static dev.swarm.manager.adopt.Fixtures.secretIds;
import static dev.swarm.testing.DockerLogWriter.transaction;
import static docker.storage.v1.StoreAction.Kind.CREATE;
import static docker.storage.v1.StoreAction.Kind.REMOVE;
import static docker.storage.v1.StoreAction.Kind.UPDATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.manager.adopt.DockerDirectoryException.Reason;
import dev.swarm.testing.DockerDirectoryWriter;
import dev.swarm.testing.DockerLogWriter;
import docker.storage.v1.ManagerSnapshot;
import docker.storage.v1.MembershipChange;
import docker.storage.v1.RaftMember;
import docker.storage.v1.StoreAction;
import docker.storage.v1.StoreTransaction;
import docker.swarmkit.v1.Secret;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DockerLogReplayTest {
  private static final int SECTOR = 512;

  private final DockerDirectoryWriter writer = DockerDirectoryWriter.of(ONE_MANAGER);
  @TempDir Path dir;
  private DockerLogWriter log;

  @BeforeEach
  void writeDirectory() throws IOException {
    log = writer.writeAndKeepOpen(dir);
  }

  @AfterEach
  void closeLog() throws IOException {
    log.close();
  }

  @Test
  void entriesAfterTheCommitIndexAreApplied() throws Exception {
    log.append(transaction(CREATE, secret("a", "1"), secret("b", "1")));
    log.commit();
    log.append(transaction(UPDATE, secret("a", "2")));
    log.append(transaction(REMOVE, secret("b", "1")));
    resize(tail(), 64_000_000);

    assertEquals(List.of(secret("a", "2")), read(dir).secrets());
    assertEquals(log.lastIndex(), read(dir).lastIndex());
  }

  @Test
  void transactionThatDockerCannotApplyIsSkippedAsAWhole() throws Exception {
    log.append(transaction(CREATE, secret("a", "1")));
    log.append(transaction(UPDATE, secret("a", "2"), secret("removed", "2")));
    log.append(transaction(CREATE, secret("b", "3"), secret("a", "3")));

    assertEquals(List.of(secret("a", "1")), read(dir).secrets());
  }

  @Test
  void entryOfANewLeaderReplacesUncommittedEntriesInEarlierSegments() throws Exception {
    log.append(secretCreation("kept"));
    long kept = log.lastIndex();
    log.append(secretCreation("lost1"));
    log.append(secretCreation("lost2"));
    log.cut();
    log.newTermAfter(kept);
    log.append(secretCreation("new"));

    assertEquals(List.of("kept", "new"), secretIds(dir));
  }

  @Test
  void entryThatReplacesACommittedEntryIsDamage() throws Exception {
    log.newTermAfter(log.lastIndex() - 1);
    log.append(secretCreation("a"));

    assertFails(Reason.DAMAGED, "replaces a committed entry", () -> read(dir));
  }

  @Test
  void gapInTheIndexesIsDamage() throws Exception {
    log.newTermAfter(22);
    log.append(secretCreation("a"));

    assertFails(Reason.DAMAGED, "entries 21 to 22 are missing", () -> read(dir));
  }

  @Test
  void commitIndexAfterTheLastEntryIsDamage() throws Exception {
    log.newTermAfter(22);
    log.commit();

    assertFails(Reason.DAMAGED, "committed entries after entry 20", () -> read(dir));
  }

  @Test
  void missingSegmentIsDamageUnlessASnapshotCoversIt() throws Exception {
    for (String id : List.of("a", "b")) {
      log.cut();
      log.append(secretCreation(id));
    }
    Files.delete(log.segments().get(1));
    assertFails(Reason.DAMAGED, "segment before this one is missing", () -> read(dir));

    Path snapshot = log.snapshot(snapshotWith(secret("a", ""), secret("b", "")));
    Files.delete(log.segments().getFirst());
    assertEquals(List.of("a", "b"), secretIds(dir));

    Files.delete(snapshot);
    assertFails(Reason.DAMAGED, "contains entry 1", () -> read(dir));
  }

  @Test
  void segmentThatLostItsLastRecordIsDamage() throws Exception {
    long end = log.position();
    log.append(secretCreation("a"));
    log.cut();
    resize(log.segments().getFirst(), end);

    assertFails(Reason.DAMAGED, "end of the log segment before", () -> read(dir));
  }

  @Test
  void incompleteSnapshotIsSkippedOnlyIfTheLogReplacesIt() throws Exception {
    log.cut();
    log.append(secretCreation("a"));
    Path older = log.snapshot(snapshotWith(secret("a", "")));
    log.append(secretCreation("b"));
    Path newer = log.snapshot(snapshotWith(secret("a", ""), secret("b", "")));
    Files.delete(log.segments().getFirst());
    resize(newer, 100);
    assertEquals(List.of("a", "b"), secretIds(dir));

    Files.delete(older);
    assertFails(Reason.DAMAGED, newer + ": it is damaged (the snapshot's", () -> read(dir));
  }

  @Test
  void logThatEndsBeforeItsSnapshotIsDamage() throws Exception {
    long end = log.position();
    log.append(secretCreation("a"));
    log.snapshot(snapshotWith(secret("a", "")));
    resize(tail(), end);

    assertFails(Reason.DAMAGED, "does not reach the snapshot", () -> read(dir));
  }

  @Test
  void snapshotFromTheLeaderDropsConflictingEntriesAfterIt() throws Exception {
    log.append(secretCreation("lost1"));
    log.append(secretCreation("lost2"));
    log.newTermAfter(log.lastIndex() - 1);
    log.snapshot(snapshotWith(secret("leader", "")));
    log.commit();

    assertEquals(List.of("leader"), secretIds(dir));
  }

  @Test
  void bothKeysDecryptDuringARotationAndOnlyTheNewKeyAfterIt() throws Exception {
    byte[] next = key(1);
    writer.writeKeyFile(dir, List.of(writer.dek(), next));
    log.useKey(next);
    log.append(secretCreation("a"));
    assertEquals(List.of("a"), secretIds(dir));

    log.snapshot(snapshotWith(secret("a", "")));
    writer.writeKeyFile(dir, List.of(next));
    log.append(secretCreation("b"));
    assertEquals(List.of("a", "b"), secretIds(dir));
  }

  @Test
  void membersFollowAdditionsUpdatesAndRemovals() throws Exception {
    log.snapshot(
        snapshotWith().toBuilder()
            .mergeMembership(ManagerSnapshot.Membership.newBuilder().addRemoved(4).build())
            .build());
    log.append(change(MembershipChange.Type.ADD, 2, "old:2377"));
    log.append(change(MembershipChange.Type.ADD, 3, "third:2377"));
    log.append(change(MembershipChange.Type.UPDATE, 2, "new:2377"));
    log.append(change(MembershipChange.Type.REMOVE, 3, ""));
    log.append(change(MembershipChange.Type.UPDATE, 3, "third:2377"));
    log.append(change(MembershipChange.Type.ADD, 3, "third:2377"));
    log.append(change(MembershipChange.Type.ADD, 4, "fourth:2377"));
    assertEquals(
        List.of(ONE_MANAGER.members().getFirst(), new DockerState.Member(2, "node2", "new:2377")),
        read(dir).members());

    log.append(change(MembershipChange.Type.REMOVE, 1, ""));
    assertFails(Reason.NOT_A_MANAGER, "left the Raft group", () -> read(dir));
  }

  @Test
  void unknownObjectKindsAndSnapshotVersionsAreUnsupported() throws Exception {
    var unknown =
        UnknownFieldSet.newBuilder()
            .addField(
                99, UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.EMPTY).build())
            .build();
    log.append(
        StoreTransaction.newBuilder()
            .addActions(StoreAction.newBuilder().setKind(CREATE).setUnknownFields(unknown))
            .build());
    assertFails(Reason.UNSUPPORTED_FORMAT, "unknown kind of object", () -> read(dir));

    ManagerSnapshot.Builder snapshot = snapshotWith().toBuilder();
    snapshot.getStoreBuilder().setUnknownFields(unknown);
    log.snapshot(snapshot.build());
    assertFails(Reason.UNSUPPORTED_FORMAT, "unknown kind of object", () -> read(dir));

    log.snapshot(snapshotWith().toBuilder().setVersion(1).build());
    assertFails(Reason.UNSUPPORTED_FORMAT, "format version 1", () -> read(dir));
  }

  @Test
  void lastRecordWithAnUnwrittenSectorIsDropped() throws Exception {
    log.append(secretCreation("a"));
    long sector = nextSector();
    log.append(secretCreation("torn"));
    overwrite(tail(), sector, new byte[SECTOR]);

    assertEquals(List.of("a"), secretIds(dir));
  }

  @Test
  void zeroedSectorOrLengthBeforeLaterRecordsIsDamage() throws Exception {
    long start = log.position();
    long sector = nextSector();
    log.append(secretCreation("a"));
    log.append(secretCreation("b"));

    overwrite(tail(), sector, new byte[SECTOR]);
    assertFails(Reason.DAMAGED, "missing from the record at byte " + start, () -> read(dir));
    overwrite(tail(), start, new byte[SECTOR]);
    assertFails(Reason.DAMAGED, "missing from the record at byte " + start, () -> read(dir));
  }

  @Test
  void preallocatedFileThatEndsInARecordIsDamage() throws Exception {
    log.append(secretCreation("a"));
    resize(tail(), log.position() - 100);

    assertFails(Reason.DAMAGED, "data is missing", () -> read(dir));
  }

  @Test
  void fileThatGrewPastItsPreallocatedSpaceMayEndInARecord() throws Exception {
    Secret filler = secret("a", "x".repeat(1_000_000));
    // The snapshot spares the reader from decrypting these entries.
    while (log.position() < 63_000_000) {
      log.append(transaction(UPDATE, filler));
    }
    log.snapshot(snapshotWith());
    log.append(transaction(CREATE, filler));
    resize(tail(), 64_000_000);

    assertEquals(log.lastIndex() - 1, read(dir).lastIndex());
  }

  /** One test for both limits, because writing 64 MiB is slow. */
  @Test
  void oversizedUncommittedLogAndFullLastSegmentAreRejected() throws Exception {
    for (int i = 0; i < 64; i++) {
      log.append(transaction(UPDATE, secret("a", "x".repeat(1024 * 1024))));
    }
    assertFails(Reason.UNSUPPORTED_FORMAT, "64 MiB of uncommitted", () -> read(dir));

    log.snapshot(snapshotWith());
    assertFails(Reason.DAMAGED, "segment after it is missing", () -> read(dir));

    // A running manager is about to create the next segment.
    try (FileChannel file = FileChannel.open(tail(), StandardOpenOption.WRITE);
        FileLock ignored = file.lock()) {
      assertEquals(log.lastIndex(), read(dir).lastIndex());
    }

    log.cut();
    assertEquals(log.lastIndex(), read(dir).lastIndex());
  }

  @Test
  void snapshotOverATwelfthOfTheHeapIsRejectedWithARemedy() throws Exception {
    Path snapshot = log.snapshot(snapshotWith());
    long heap = 12 * Files.size(snapshot);

    assertTrue(SnapshotFile.read(snapshot, heap).isPresent());
    assertFails(Reason.UNREADABLE, "-Xmx", () -> SnapshotFile.read(snapshot, heap - 1));
  }

  @Test
  void liveReadsSeeEveryEarlierChangeDuringCutsSnapshotsPurgesAndKeyRotations() throws Exception {
    long base = log.lastIndex() + 1;
    log.append(transaction(CREATE, counter(base)));
    var stored = new AtomicLong(base);
    // Bounds the changes during one read, so that the reader's retries always suffice.
    var permits = new Semaphore(0);
    var manager =
        new FutureTask<Void>(() -> {
          runManager(stored, permits);
          return null;
        });
    Thread thread = Thread.ofPlatform().start(manager);
    try (FileChannel ignored = lockAsARunningManager()) {
      DockerDirectory directory = DockerDirectory.open(dir);
      while (!manager.isDone()) {
        long before = stored.get();
        permits.drainPermits();
        permits.release(3);

        DockerState state = directory.readState(Optional.empty());

        assertTrue(state.lastIndex() >= before, state + " is older than " + before);
        assertEquals(List.of(counter(state.lastIndex())), state.secrets());
      }
      manager.get();
    } finally {
      thread.interrupt();
      thread.join();
    }
  }

  @Test
  void liveReadWaitsForAWriteThatIsSuspendedHalfway() throws Exception {
    log.append(secretCreation("a"));
    byte[] whole = Files.readAllBytes(tail());
    resize(tail(), log.position() - 100);

    try (FileChannel ignored = lockAsARunningManager()) {
      var read = new FutureTask<>(() -> secretIds(dir));
      Thread reader = Thread.ofPlatform().start(read);
      while (!read.isDone() && reader.getState() != Thread.State.TIMED_WAITING) {
        Thread.onSpinWait();
      }
      overwrite(tail(), 0, whole);

      assertEquals(List.of("a"), read.get());
    }
  }

  /** Not the log's own lock, which this process would lose whenever the reader closes the file. */
  private FileChannel lockAsARunningManager() throws IOException {
    Path tasks = Files.createDirectories(dir.resolve("worker")).resolve("tasks.db");
    FileChannel file = FileChannel.open(tasks, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    file.lock();
    return file;
  }

  private void runManager(AtomicLong stored, Semaphore permits)
      throws IOException, InterruptedException {
    byte[] key = writer.dek();
    Path snapshot = dir.resolve("none");
    for (int round = 1; round <= 100; round++) {
      permits.acquire();
      byte[] next = key(round);
      writer.writeKeyFile(dir, List.of(key, next));
      log.useKey(next);
      log.cut();
      for (int i = 0; i < 10; i++) {
        log.append(transaction(UPDATE, counter(log.lastIndex() + 1)));
        stored.set(log.lastIndex());
        log.commit();
      }
      Path previous = snapshot;
      snapshot = log.snapshot(snapshotWith(counter(log.lastIndex())));
      writer.writeKeyFile(dir, List.of(next));
      key = next;
      Files.deleteIfExists(previous);
      Files.delete(log.segments().get(round - 1));
    }
  }

  private static Secret counter(long index) {
    return secret("counter", (index + " ").repeat(1000));
  }

  private static byte[] key(int number) {
    byte[] key = new byte[32];
    Arrays.fill(key, (byte) number);
    return key;
  }

  private static ManagerSnapshot snapshotWith(Secret... secrets) {
    ManagerSnapshot.Builder snapshot = DockerDirectoryWriter.snapshotOf(ONE_MANAGER).toBuilder();
    snapshot.getStoreBuilder().addAllSecrets(List.of(secrets));
    return snapshot.build();
  }

  private static MembershipChange change(MembershipChange.Type type, long raftId, String address) {
    var change = MembershipChange.newBuilder().setType(type).setRaftId(raftId);
    if (type != MembershipChange.Type.REMOVE) {
      change.setMember(
          RaftMember.newBuilder().setRaftId(raftId).setNodeId("node" + raftId).setAddr(address));
    }
    return change.build();
  }

  private Path tail() {
    return log.segments().getLast();
  }

  /** Returns the start of a sector in the middle of the next entry. */
  private long nextSector() throws IOException {
    return (log.position() / SECTOR + 2) * SECTOR;
  }
}
