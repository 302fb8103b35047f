package dev.swarm.manager.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class RetainedEntriesTest {
  @Test
  void smallRaftEntriesAreRetainedUpToTheMaximumCount() {
    var retained = new RetainedEntries(5);
    for (int index = 0; index < 20; index++) {
      retained.applied(index, 10, 1000);
      assertEquals(Math.max(-1, index - 5), retained.lastDispensable());
    }
  }

  @Test
  void largeEntriesAreLimitedByTheirTotalSize() {
    var retained = new RetainedEntries(500);
    for (int index = 0; index < 20; index++) {
      retained.applied(index, 300, 1000);
      assertEquals(Math.max(-1, index - 3), retained.lastDispensable());
    }
  }

  @Test
  void entriesBeforeAJumpInTheAppliedIndexDoNotCountTowardTheRetainedLogSize() {
    var retained = new RetainedEntries(5);
    retained.applied(1, 900, 1000);
    retained.applied(100, 900, 1000);
    assertEquals(95, retained.lastDispensable());
  }

  @Test
  void noEntryIsKeptIfTheLimitIsZero() {
    var retained = new RetainedEntries(0);
    retained.applied(7, 1, 1000);
    assertEquals(7, retained.lastDispensable());
  }
}
