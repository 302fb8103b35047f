package dev.swarm.manager.rpc.api;

import dev.swarm.core.control.service.JobControl;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.JobsGrpc;
import dev.swarm.v1.ListRunsRequest;
import dev.swarm.v1.ListRunsResponse;
import dev.swarm.v1.RunJobRequest;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Executor;

/** Implements the Jobs gRPC service, which starts and lists the runs of scheduled jobs. */
public final class JobsService extends JobsGrpc.JobsImplBase {
  private final Requests requests;
  private final LinearizableReader reader;

  public JobsService(Requests requests, Executor answers) {
    this.requests = requests;
    reader = new LinearizableReader(requests, answers);
  }

  @Override
  public void runJob(RunJobRequest request, StreamObserver<JobRun> observer) {
    Replies.submit(requests, JobControl.run(request), observer);
  }

  @Override
  public void listRuns(ListRunsRequest request, StreamObserver<ListRunsResponse> observer) {
    reader.query(now -> JobControl.list(now, request), observer);
  }
}
