package com.example;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.testkit.SwarmExtension;
import dev.swarm.testkit.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class NightlyReportTest {
  @RegisterExtension
  static final SwarmExtension SWARM = SwarmExtension.of(3, node -> new NightlyReport());

  @Test
  void runsOnceEachNightWhileNodesFail(TestCluster cluster) {
    var jobs = cluster.client().jobs();
    cluster.client().services().create(NightlyReport.job());

    for (int night = 1; night <= 3; night++) {
      cluster.advance(ofDays(1));
      var runs = jobs.runs("nightly");
      assertEquals(night, runs.getRunsCount());
      jobs.await("nightly", runs.getRuns(0), ofMinutes(1)); // throws unless the run succeeds
      cluster.nodes().get(night - 1).kill();
    }
  }
}
