package dev.swarm.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.JobRun;
import dev.swarm.worker.engine.SimpleEngine;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class JobsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Test
  void jobRunsOnItsScheduleAndOnRequest() {
    AtomicBoolean fails = new AtomicBoolean();
    SimpleEngine.Body body =
        context -> {
          if (fails.get()) {
            throw new IllegalStateException("no disk");
          }
        };
    try (TestCluster cluster = TestCluster.start(1, node -> SimpleEngine.of("report", body))) {
      Jobs jobs = cluster.client().jobs();
      ServiceBuilder job =
          Specs.generic("job", "report", "")
              .job(1, 1)
              .task(task -> task.getRestartBuilder().setCondition(RestartCondition.NONE))
              .schedule(JobSchedule.cron("0 3 * * *").timeZone(ZoneId.of("Asia/Tokyo")));
      assertEquals(List.of(), cluster.client().services().create(job).awaitCompletion(TIMEOUT));
      assertEquals(
          Instant.parse("2026-01-01T18:00:00Z"), Durations.toJava(jobs.runs("job").getNextAt()));

      cluster.advance(Duration.ofDays(1));
      assertTrue(jobs.await("job", jobs.runs("job").getRuns(0), TIMEOUT).hasEndedAt());

      jobs.suspend("job");
      cluster.advance(Duration.ofDays(1));
      jobs.resume("job");
      assertEquals(1, jobs.runs("job").getRunsCount());

      fails.set(true);
      JobRun run = jobs.run("job");
      var failure =
          assertThrows(RolloutFailedException.class, () -> jobs.await("job", run, TIMEOUT));
      assertTrue(String.valueOf(failure.getMessage()).contains("no disk"), failure.getMessage());
    }
  }
}
