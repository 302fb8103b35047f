package dev.swarm.manager.report.health;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.health.HostReports;
import dev.swarm.core.report.health.NodeHealth.Beat;
import dev.swarm.core.store.codec.EntryCodec;
import dev.swarm.v1.ClusterCheckupGrpc;
import dev.swarm.v1.CommitNothingRequest;
import dev.swarm.v1.CommitNothingResponse;
import dev.swarm.v1.ConfirmReadRequest;
import dev.swarm.v1.ConfirmReadResponse;
import dev.swarm.v1.HostReport;
import dev.swarm.v1.ListBeatsRequest;
import dev.swarm.v1.ListBeatsResponse;
import dev.swarm.v1.NodeBeat;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The leader's gRPC service for health checks. It confirms its quorum, commits an empty Raft entry
 * as a test, and lists each node's last heartbeat.
 */
public final class ClusterCheckupService extends ClusterCheckupGrpc.ClusterCheckupImplBase {
  /** A no-op Raft entry: its sequence number 0 is never valid, so all managers skip it. */
  private static final byte[] NOTHING =
      EntryCodec.encode(FeatureLevel.FIRST, 0, Instant.EPOCH, List.of());

  private final ReplicatedLog log;
  private final Supplier<Map<NodeId, Beat>> heartbeats;
  private final Supplier<Map<NodeId, HostReport>> hosts;
  private final Supplier<List<String>> quarantined;

  /**
   * Creates the service.
   *
   * @param quarantined describes the objects that cannot be reconciled because of an internal error
   */
  public ClusterCheckupService(
      ReplicatedLog log,
      Supplier<Map<NodeId, Beat>> heartbeats,
      Supplier<Map<NodeId, HostReport>> hosts,
      Supplier<List<String>> quarantined) {
    this.log = log;
    this.heartbeats = heartbeats;
    this.hosts = hosts;
    this.quarantined = quarantined;
  }

  @Override
  public void confirmRead(
      ConfirmReadRequest request, StreamObserver<ConfirmReadResponse> observer) {
    answer(log.confirm(), ConfirmReadResponse.getDefaultInstance(), observer);
  }

  @Override
  public void commitNothing(
      CommitNothingRequest request, StreamObserver<CommitNothingResponse> observer) {
    answer(log.propose(NOTHING), CommitNothingResponse.getDefaultInstance(), observer);
  }

  private static <R> void answer(
      CompletionStage<Void> stage, R response, StreamObserver<R> observer) {
    stage.whenComplete((done, failure) -> {
      if (failure == null) {
        observer.onNext(response);
        observer.onCompleted();
      } else {
        observer.onError(
            Status.UNAVAILABLE.withDescription(Reason.of(failure)).asRuntimeException());
      }
    });
  }

  @Override
  public void listBeats(ListBeatsRequest request, StreamObserver<ListBeatsResponse> observer) {
    ListBeatsResponse.Builder all =
        ListBeatsResponse.newBuilder().addAllSetAside(quarantined.get());
    Map<NodeId, HostReport> reports = hosts.get();
    heartbeats
        .get()
        .forEach((node, heartbeat) -> {
          NodeBeat.Builder beat = wire(node, heartbeat);
          HostReport report = reports.get(node);
          if (report != null) {
            beat.setHost(HostReports.shortened(report, reports.size()));
          }
          all.addBeats(beat);
        });
    observer.onNext(all.build());
    observer.onCompleted();
  }

  private static NodeBeat.Builder wire(NodeId node, Beat heartbeat) {
    NodeBeat.Builder wire =
        NodeBeat.newBuilder()
            .setNodeId(node.value())
            .setAgoMillis(heartbeat.ago().toMillis())
            .addAllCopies(heartbeat.copies());
    heartbeat
        .clockAhead()
        .ifPresent(ahead -> wire.setTellsTime(true).setClockAheadMillis(ahead.toMillis()));
    return wire;
  }
}
