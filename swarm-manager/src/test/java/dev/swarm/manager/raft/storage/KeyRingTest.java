package dev.swarm.manager.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyRingTest {
  private final SecureRandom random = new SecureRandom();
  private final DataKeys initial = DataKeys.create(random);
  private final long first = initial.newest().id();
  private final KeyRing ring = new KeyRing(initial, _ -> {}, random);

  private long receive(long index) throws IOException {
    DataKeys sent = DataKeys.create(random);
    ring.receive(sent.encode(), index);
    return sent.newest().id();
  }

  @Test
  void keyOfAnEntryThatIsNotAppliedYetIsKept() throws IOException {
    ring.applied(first, 5);
    long next = receive(9);

    assertFalse(ring.hasSupersededKeys());
    ring.dropUnusedFrom(6);

    assertEquals(List.of(first, next), ring.all().ids());
    assertTrue(ring.isProposalKey(first));
  }

  @Test
  void keyOfAnOverwrittenEntryIsDroppedAndNeverUsed() throws IOException {
    var _ = receive(9);
    ring.applied(first, 9);

    assertTrue(ring.hasSupersededKeys());
    ring.dropUnusedFrom(10);

    assertEquals(List.of(first), ring.all().ids());
  }

  /** A copy of the key file from between the two rotations contains the first one's key. */
  @Test
  void anotherLeadersRotationReplacesAnUncommittedOne() throws IOException {
    ring.rotate();
    long own = ring.all().newest().id();
    ring.applied(first, 5);
    assertTrue(ring.isProposalKey(own));

    long other = receive(6);
    ring.applied(other, 6);
    ring.dropUnusedFrom(7);

    assertTrue(ring.isProposalKey(other));
    assertEquals(List.of(other), ring.all().ids());
    assertThrows(IOException.class, () -> ring.export(List.of(own)));
  }

  @Test
  void closedRingWritesNoKeys() {
    ring.close();
    assertThrows(IOException.class, ring::rotate);
  }
}
