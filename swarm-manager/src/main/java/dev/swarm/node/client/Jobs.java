package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.progress.RunProgress;
import dev.swarm.host.wording.JavaReports;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.JobsGrpc;
import dev.swarm.v1.ListRunsRequest;
import dev.swarm.v1.ListRunsResponse;
import dev.swarm.v1.RunJobRequest;
import java.time.Duration;
import java.util.UUID;

/**
 * The operations on jobs with a {@linkplain ServiceBuilder#schedule schedule}. Each takes the job's
 * name or ID, and throws {@link NotFoundException} if the job does not exist.
 */
@PublicApi
public final class Jobs {
  private final RetryingManagerConnection connection;

  Jobs(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  /**
   * Starts one run now, even if the job is suspended. The request is rejected if a run is in
   * progress, unless the schedule {@linkplain JobSchedule#replacing replaces} runs.
   */
  public JobRun run(String job) {
    Arguments.notNull("job", job);
    // The ID keeps a retry after a lost response from starting a second run.
    RunJobRequest request =
        RunJobRequest.newBuilder()
            .setServiceId(id(job))
            .setRequestId(UUID.randomUUID().toString())
            .build();
    return connection.callService(JobsGrpc::newBlockingStub, stub -> stub.runJob(request));
  }

  /**
   * Waits until a run has succeeded, and returns it with its end time.
   *
   * @throws RolloutFailedException if the run failed or was replaced
   * @throws WaitTimeoutException if the timeout expires; the run continues
   */
  public JobRun await(String job, JobRun run, Duration timeout) {
    Arguments.notNull("job", job, "run", run, "timeout", timeout);
    ListRunsResponse runs =
        ConditionPoller.await(
            connection,
            timeout,
            "job " + job,
            poll -> new Jobs(poll).runs(job),
            list -> RunProgress.of(job, list, run.getNumber()),
            problem -> new RolloutFailedException(problem, null));
    return RunProgress.find(runs, run.getNumber()).orElseThrow();
  }

  /** Returns the last 20 runs, newest first, with skipped and missed ones, and the next time. */
  public ListRunsResponse runs(String job) {
    Arguments.notNull("job", job);
    ListRunsRequest request = ListRunsRequest.newBuilder().setServiceId(id(job)).build();
    return connection.callService(
        JobsGrpc::newBlockingStub, stub -> JavaReports.of(stub.listRuns(request)));
  }

  /** Stops starting runs on the schedule. A run in progress continues. */
  public void suspend(String job) {
    setSuspended(job, true);
  }

  /** Continues with the next scheduled time. No run catches up. */
  public void resume(String job) {
    setSuspended(job, false);
  }

  private void setSuspended(String job, boolean suspended) {
    Arguments.notNull("job", job);
    var _ =
        new Services(connection)
            .update(
                job,
                spec -> {
                  if (Schedule.of(spec.build())
                      .filter(now -> now.suspended() == suspended)
                      .isEmpty()) {
                    spec.label(Schedule.SUSPENDED_LABEL, String.valueOf(suspended));
                  }
                });
  }

  private String id(String job) {
    return new Services(connection).get(job).getId();
  }
}
