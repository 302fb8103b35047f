package dev.swarm.cli.e2e.embedding;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the time from an embedded task's end in a graceful shutdown to its replacement's start.
 */
@NeedsRealPrograms
final class HandoverBenchmark {
  @Test
  void gapIsUnderOneSecond(@TempDir Path directory) throws IOException {
    List<Long> gaps = new ArrayList<>();
    try (LedgerCluster cluster = new LedgerCluster(directory)) {
      cluster.startAll();
      for (int round = 0; round < 6; round++) {
        int old = cluster.writer();
        String role = old == cluster.leader() ? "leader" : "follower";
        cluster.stop(old, "TERM");
        Poller.await("a handover", LedgerCluster.LIMIT, () -> cluster.writer() != old);
        gaps.add(
            Long.parseLong(cluster.printed(cluster.writer(), "started").getLast())
                - Long.parseLong(cluster.printed(old, "stopped").getLast()));
        System.out.printf("gap after the shutdown of a %s: %d ms%n", role, gaps.getLast());
        cluster.start(old);
        cluster.awaitHealthy();
      }
    }
    assertTrue(gaps.stream().allMatch(gap -> gap >= 0 && gap < 1000), gaps::toString);
  }
}
