package dev.swarm.cli.sim;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.schedule.JobRuns;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.JobRun.State;
import dev.swarm.v1.ScheduleStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that a scheduled job runs only on request or once per scheduled time, that only the latest
 * time catches up, that runs do not overlap, and that the history leaves out no time.
 */
final class ScheduleInvariant implements InvariantChecker.Invariant {
  static final String TWICE = "runs twice for";
  static final String OVERLAP = "overlaps the earlier task";

  private final Simulation simulation;
  private final Map<String, History> jobs = new HashMap<>();

  private static final class History {
    private final NavigableSet<Instant> times;
    private final Map<Long, JobRun> runs = new HashMap<>();
    private final Set<Instant> ran = new HashSet<>();

    History(NavigableSet<Instant> times) {
      this.times = times;
    }
  }

  ScheduleInvariant(Simulation simulation, List<ScheduleWorkload.Job> all) {
    this.simulation = simulation;
    all.forEach(job -> jobs.put(job.name(), new History(job.times())));
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    for (Service job : after.services().values()) {
      History history = java.util.Objects.requireNonNull(jobs.get(job.name()));
      ScheduleStatus status = JobRuns.of(job).orElseThrow();
      long started = 0;
      for (JobRun run : status.getRunsList()) {
        JobRun known = history.runs.put(run.getNumber(), run);
        if (known == null && run.hasStartedAt() && run.getRequestId().isEmpty()) {
          checkTime(job, history, Durations.toJava(run.getScheduledAt()), after.at());
        }
        if (run.hasStartedAt()
            && run.getState() != State.PENDING
            && (known == null || known.getState() == State.PENDING)) {
          started++;
        }
      }
      long iterations =
          before.services().find(job.id()).map(ScheduleInvariant::iteration).orElse(0L);
      require(iteration(job) - iterations <= started, job, "runs without a schedule or request");
      require(status.getRunsCount() <= 20, job, "has an unbounded history");
      require(
          status.getRunsList().stream().filter(JobRuns::isActive).count() <= 1,
          job,
          "has two active runs");
      if (iteration(job) > iterations) {
        checkOverlap(job, after);
      }
      long checked = history.times.headSet(Durations.toJava(status.getCheckedUntil()), true).size();
      long recorded =
          history.runs.values().stream()
              .filter(JobRun::hasScheduledAt)
              .mapToLong(run -> Math.max(1, run.getTimes()))
              .sum();
      require(checked == recorded, job, "records %d of %d times".formatted(recorded, checked));
    }
    for (Task task : after.tasks().values()) {
      Service job = after.services().get(task.serviceId());
      if (job != null && !before.tasks().contains(task.id())) {
        require(
            Stream.concat(before.services().find(job.id()).stream(), Stream.of(job))
                .anyMatch(state -> JobRuns.active(state).isPresent()),
            job,
            "gets a task between runs");
      }
    }
  }

  private void checkTime(Service job, History history, Instant time, Instant now) {
    require(history.ran.add(time), job, TWICE + " " + time);
    require(time.equals(history.times.floor(now)), job, "runs for " + time + " at " + now);
    require(!now.isAfter(time.plus(Duration.ofHours(1))), job, "runs after its deadline");
  }

  private void checkOverlap(Service job, Snapshot state) {
    for (Task task : state.tasks().values()) {
      if (task.serviceId().equals(job.id()) && task.occupiesNode()) {
        require(
            task.template().jobIteration().equals(job.template().jobIteration())
                || state.nodes().find(task.node()).filter(node -> !node.isDown()).isEmpty(),
            job,
            OVERLAP + " " + task.id());
      }
    }
  }

  /** Faults make the jobs miss or skip times, but the schedules must never stop. */
  void checkYear() {
    jobs.forEach(
        (name, history) -> {
          if (history.ran.stream().noneMatch(Instant.parse("2026-10-01T00:00:00Z")::isBefore)) {
            simulation.reportViolation("job " + name + " has stopped running: " + history.ran);
          }
        });
  }

  private static long iteration(Service job) {
    return job.job().orElseThrow().getJobIteration().getIndex();
  }

  private void require(boolean condition, Service job, String otherwise) {
    if (!condition) {
      simulation.reportViolation("job " + job.name() + " " + otherwise);
    }
  }
}
