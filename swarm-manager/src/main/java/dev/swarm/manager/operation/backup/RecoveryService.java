package dev.swarm.manager.operation.backup;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.control.node.Readmission;
import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.control.node.Returned;
import dev.swarm.core.loop.adopt.DockerImport;
import dev.swarm.core.loop.whatif.RestoreForecast;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.operation.backup.SkippedJobs;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.report.health.LastBackup;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.v1.DescribeRestoreRequest;
import dev.swarm.v1.DescribeRestoreResponse;
import dev.swarm.v1.FinishRestoreRequest;
import dev.swarm.v1.FinishRestoreResponse;
import dev.swarm.v1.ReadIndexRequest;
import dev.swarm.v1.ReadIndexResponse;
import dev.swarm.v1.ReadmitNodeRequest;
import dev.swarm.v1.ReadmitNodeResponse;
import dev.swarm.v1.RecordBackupRequest;
import dev.swarm.v1.RecordBackupResponse;
import dev.swarm.v1.RecoveryGrpc;
import dev.swarm.v1.UnknownTask;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The leader's gRPC service for backups and recovery. It supplies the Raft read index for
 * linearizable reads, reports on and finishes a restore from backup, and issues tokens with which a
 * node can rejoin under its old ID.
 */
public final class RecoveryService extends RecoveryGrpc.RecoveryImplBase {
  private final Requests requests;
  private final ReplicatedLog log;
  private final Clock clock;
  private final Supplier<CompletionStage<List<Returned>>> returned;

  /**
   * Creates the service. {@code returned} supplies the tasks that each connected node reports after
   * a restore from backup.
   */
  public RecoveryService(
      Requests requests,
      ReplicatedLog log,
      Supplier<CompletionStage<List<Returned>>> returned,
      Clock clock) {
    this.clock = clock;
    this.requests = requests;
    this.log = log;
    this.returned = returned;
  }

  @Override
  public void readIndex(ReadIndexRequest request, StreamObserver<ReadIndexResponse> observer) {
    long index = requests.snapshot().index();
    Replies.answer(
        log.confirm().thenApply(led -> ReadIndexResponse.newBuilder().setIndex(index).build()),
        observer);
  }

  @Override
  public void recordBackup(
      RecordBackupRequest request, StreamObserver<RecordBackupResponse> observer) {
    Replies.answer(requests.submit(LastBackup.record()), observer);
  }

  @Override
  public void finishRestore(
      FinishRestoreRequest request, StreamObserver<FinishRestoreResponse> observer) {
    Replies.answer(
        resume().thenApply(done -> FinishRestoreResponse.getDefaultInstance()), observer);
  }

  CompletionStage<?> resume() {
    // An adoption imports the final state, so the nodes' tasks need no comparison with it.
    return OrchestrationPause.isAdoption(requests.snapshot())
        ? requests.submit(DockerImport.resume())
        : returned.get().thenCompose(this::finish);
  }

  private CompletionStage<Boolean> finish(List<Returned> nodes) {
    return requests
        .submit(SwarmRecovery.finishing(Restoration.finish(nodes)))
        .thenCompose(all -> all ? CompletableFuture.completedFuture(true) : finish(nodes));
  }

  @Override
  public void describeRestore(
      DescribeRestoreRequest request, StreamObserver<DescribeRestoreResponse> observer) {
    // Waits here, so that describe() runs on this thread. It takes too long for the dispatcher's
    // thread, which completes the stage.
    CompletableFuture<List<Returned>> nodes = returned.get().toCompletableFuture();
    nodes.handle((_, error) -> true).join();
    Replies.answer(nodes.thenApply(this::describe), observer);
  }

  @Override
  public void readmitNode(
      ReadmitNodeRequest request, StreamObserver<ReadmitNodeResponse> observer) {
    Decision<Optional<JoinToken>> asked =
        (draft, context) -> Readmission.grant(draft, new NodeId(request.getNodeId()), clock.now());
    Replies.answer(
        requests
            .submit(asked)
            .thenApply(token -> token.map(JoinToken::format).orElse(""))
            .thenApply(token -> ReadmitNodeResponse.newBuilder().setToken(token).build()),
        observer);
  }

  private DescribeRestoreResponse describe(List<Returned> nodes) {
    Snapshot now = requests.snapshot();
    DescribeRestoreResponse.Builder response =
        DescribeRestoreResponse.newBuilder().setHoldsStill(now.holdsStill());
    if (now.holdsStill() && !OrchestrationPause.isAdoption(now)) {
      response.addAllWarnings(RestoreForecast.conflicts(now, nodes, clock.now()));
      response.addAllWarnings(SkippedJobs.warnings(now));
      for (RestoreForecast.Stop stop : RestoreForecast.stops(now, nodes, clock.now())) {
        response.addUnknown(
            UnknownTask.newBuilder()
                .setId(stop.task().value())
                .setNodeId(stop.node().value())
                .setServiceName(stop.serviceName())
                .setReason(stop.reason()));
      }
    }
    return response.build();
  }
}
