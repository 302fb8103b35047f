package dev.swarm.core.control.node;

import static dev.swarm.core.control.node.ForceNewCluster.TERM_JUMP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.control.node.LogLineage.Relation;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LogLineageTest {
  private static final LogLineage FORMER = LogLineage.of(0, 900, "");
  private static final LogLineage FORCED = LogLineage.of(0, 7 + TERM_JUMP, "");
  private static final LogLineage RESTORED = LogLineage.of(220_000_000, 1, "");

  @Test
  void electionsKeepTheLineage() {
    assertEquals(Relation.SAME, FORMER.relationTo(LogLineage.of(0, 1, ""), "m1"));
    assertEquals(Relation.SAME, FORCED.relationTo(LogLineage.of(0, 900 + TERM_JUMP, ""), "m1"));
  }

  @Test
  void forceSucceedsTheFormerManagersAndARestoreSucceedsBoth() {
    assertSucceeds(FORCED, FORMER);
    assertSucceeds(RESTORED, FORMER);
    assertSucceeds(RESTORED, FORCED);
  }

  @Test
  void onlyASoleVoterOrASuccessorSpeaksForItsLog() {
    LogLineage alone = LogLineage.of(0, 7 + TERM_JUMP, "m1");

    assertEquals(Relation.SAME, alone.relationTo(alone, "m1"));
    assertEquals(Relation.RIVAL, FORCED.relationTo(alone, "m2"));
    assertEquals(Relation.SUCCESSOR, RESTORED.relationTo(alone, "m2"));
  }

  @Test
  void onlyItsOwnTextIsRead() {
    for (LogLineage lineage : List.of(FORCED, RESTORED, LogLineage.of(0, 1, "m1"))) {
      assertEquals(Optional.of(lineage), LogLineage.parse(lineage.text()));
    }
    for (String text : List.of("", "1", "-1 0", "1 2 3 4", "9".repeat(30) + " 0")) {
      assertEquals(Optional.empty(), LogLineage.parse(text));
    }
  }

  private static void assertSucceeds(LogLineage later, LogLineage earlier) {
    assertEquals(Relation.SUCCESSOR, later.relationTo(earlier, "m1"));
    assertEquals(Relation.RIVAL, earlier.relationTo(later, "m1"));
  }
}
