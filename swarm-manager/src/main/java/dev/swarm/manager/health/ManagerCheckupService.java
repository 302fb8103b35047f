package dev.swarm.manager.health;

import dev.swarm.core.model.FeatureLevel;
import dev.swarm.manager.api.Replies;
import dev.swarm.v1.CheckManagerRequest;
import dev.swarm.v1.CheckManagerResponse;
import dev.swarm.v1.ManagerCheckupGrpc;
import dev.swarm.v1.TellFeatureLevelRequest;
import dev.swarm.v1.TellFeatureLevelResponse;
import io.grpc.stub.StreamObserver;

/** Reports this manager's health and supported feature level to other managers over gRPC. */
public final class ManagerCheckupService extends ManagerCheckupGrpc.ManagerCheckupImplBase {
  private final OwnCheckup own;

  public ManagerCheckupService(OwnCheckup own) {
    this.own = own;
  }

  @Override
  public void checkManager(
      CheckManagerRequest request, StreamObserver<CheckManagerResponse> observer) {
    Replies.answer(own.check(), observer);
  }

  @Override
  public void tellFeatureLevel(
      TellFeatureLevelRequest request, StreamObserver<TellFeatureLevelResponse> observer) {
    observer.onNext(TellFeatureLevelResponse.newBuilder().setKnown(FeatureLevel.known()).build());
    observer.onCompleted();
  }
}
