package dev.swarm.cli.e2e.embedding;

import static dev.swarm.cli.e2e.embedding.LedgerCluster.COPIES;
import static dev.swarm.cli.e2e.embedding.LedgerCluster.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three identical JVMs write to Postgres while they are overloaded, paused, killed and restarted.
 */
@FullSuiteOnly
@NeedsRealPrograms
@Tag("alone")
final class IdenticalCopiesIT {
  @Test
  void noStaleWriteIsAcceptedAndEachScheduledTimeHasOneEffect(@TempDir Path directory)
      throws IOException {
    try (LedgerCluster cluster = new LedgerCluster(directory)) {
      cluster.startAll();
      saturateAndPauseBriefly(cluster);
      pauseWriterDuringARun(cluster);
      int leader = cluster.leader();
      cluster.stop(leader, "KILL");
      cluster.awaitWrite();
      cluster.start(leader);
      cluster.awaitHealthy();
      for (int copy : COPIES) {
        cluster.stop(copy, "TERM");
        Poller.await("a handover", Duration.ofSeconds(25), () -> cluster.writer() != copy);
        cluster.start(copy);
        cluster.awaitHealthy();
      }
      Poller.await(
          "this minute's run",
          LIMIT,
          () ->
              cluster.number("SELECT count(*) FROM effects WHERE due = date_trunc('minute', now())")
                  == 3);

      assertEquals(
          "",
          cluster.query(
              """
              SELECT * FROM (SELECT *, lag(token) OVER w AS old_token, lag(task) OVER w AS old_task
                FROM writes WINDOW w AS (ORDER BY n)) pairs WHERE task <> old_task AND token <= old_token
              """),
          "stale writes");
      assertEquals(
          "",
          cluster.query(
              """
              SELECT minute FROM generate_series((SELECT min(due) FROM effects),
                date_trunc('minute', now() - interval '20 s'), '1 minute') minute
              WHERE (SELECT count(*) FROM effects WHERE due = minute) <> 3
              """),
          "times without exactly one effect for each of the job's tasks");
    }
  }

  private static void saturateAndPauseBriefly(LedgerCluster cluster) throws IOException {
    for (int copy : COPIES) {
      assertEquals(3, cluster.ask(copy, "saturate").length());
    }
    Poller.assertStaysTrue(
        "all nodes are Ready", Duration.ofSeconds(10), () -> cluster.ask(0, "nodes").length() == 3);
    for (int copy : COPIES) {
      pause(cluster, copy, 3);
    }
    assertEquals(1, cluster.number("SELECT count(DISTINCT task) FROM writes"));
    assertEquals(0, cluster.number("SELECT count(*) FROM attempts WHERE attempt > 1"));
  }

  private static void pauseWriterDuringARun(LedgerCluster cluster) {
    int writer = cluster.writer();
    long token = Long.parseLong(cluster.query("SELECT token FROM fence"));
    String attempts = "SELECT count(*) FROM attempts WHERE copy = " + writer;
    int before = cluster.number(attempts);
    Poller.await("a run beside the writer", LIMIT, () -> cluster.number(attempts) > before);
    pause(cluster, writer, 45);
    assertNotEquals(writer, cluster.writer());
    assertEquals("", cluster.query(LedgerApplication.fencedWrite(token, "delayed", writer)));
    assertEquals(1, cluster.number("SELECT count(*) FROM attempts WHERE attempt = 2"));
  }

  private static void pause(LedgerCluster cluster, int copy, int seconds) {
    cluster.signal(copy, "STOP");
    Poller.pause(Duration.ofSeconds(seconds));
    cluster.signal(copy, "CONT");
    cluster.awaitHealthy();
  }
}
