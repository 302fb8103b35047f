package dev.swarm.manager.report.health;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.report.health.LogPosition;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.v1.CheckManagerRequest;
import dev.swarm.v1.CheckManagerResponse;
import dev.swarm.v1.GetContinuityRequest;
import dev.swarm.v1.GetContinuityResponse;
import dev.swarm.v1.ManagerCheckupGrpc;
import dev.swarm.v1.TellFeatureLevelRequest;
import dev.swarm.v1.TellFeatureLevelResponse;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The gRPC service through which other managers fetch this manager's health and the newest Raft log
 * format version that it supports.
 */
public final class ManagerCheckupService extends ManagerCheckupGrpc.ManagerCheckupImplBase {
  private final OwnCheckup own;
  private final LongSupplier appliedIndex;
  private final Supplier<Optional<LogPosition>> position;
  private final Supplier<GetContinuityResponse> continuity;

  public ManagerCheckupService(
      OwnCheckup own,
      LongSupplier appliedIndex,
      Supplier<Optional<LogPosition>> position,
      Supplier<GetContinuityResponse> continuity) {
    this.continuity = continuity;
    this.own = own;
    this.appliedIndex = appliedIndex;
    this.position = position;
  }

  @Override
  public void checkManager(
      CheckManagerRequest request, StreamObserver<CheckManagerResponse> observer) {
    Replies.answer(own.check().thenApply(this::withProgress), observer);
  }

  private CheckManagerResponse withProgress(CheckManagerResponse check) {
    CheckManagerResponse.Builder response =
        check.toBuilder().setAppliedIndex(appliedIndex.getAsLong());
    position
        .get()
        .ifPresent(last -> response.setLastLogTerm(last.term()).setLastLogIndex(last.index()));
    return response.build();
  }

  @Override
  public void tellFeatureLevel(
      TellFeatureLevelRequest request, StreamObserver<TellFeatureLevelResponse> observer) {
    observer.onNext(TellFeatureLevelResponse.newBuilder().setKnown(FeatureLevel.known()).build());
    observer.onCompleted();
  }

  @Override
  public void getContinuity(
      GetContinuityRequest request, StreamObserver<GetContinuityResponse> observer) {
    observer.onNext(continuity.get());
    observer.onCompleted();
  }
}
