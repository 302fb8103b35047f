package dev.swarm.core.progress;

import dev.swarm.v1.JobRun;
import dev.swarm.v1.ListRunsResponse;
import dev.swarm.v1.Progress;
import java.util.Optional;

/** Decides when a wait for a job's run ends. */
public final class RunProgress {
  private RunProgress() {}

  public static Optional<JobRun> find(ListRunsResponse list, long number) {
    return list.getRunsList().stream().filter(run -> run.getNumber() == number).findAny();
  }

  public static Progress of(String job, ListRunsResponse list, long number) {
    String name = "run " + number + " of job " + job;
    return find(list, number)
        .map(run ->
            switch (run.getState()) {
              case PENDING -> Progresses.waiting("the previous run's tasks are stopping");
              case RUNNING -> Progresses.waiting(name + " is in progress");
              case SUCCEEDED -> Progresses.done();
              case FAILED, REPLACED, SKIPPED, MISSED, UNRECOGNIZED ->
                  Progresses.failed(name + " did not succeed: " + run.getMessage());
            })
        .orElseGet(() -> Progresses.failed(name + " is not in the job's history"));
  }
}
