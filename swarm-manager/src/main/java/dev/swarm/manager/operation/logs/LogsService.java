package dev.swarm.manager.operation.logs;

import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.LogsGrpc;
import docker.swarmkit.v1.SubscribeLogsMessage;
import docker.swarmkit.v1.SubscribeLogsRequest;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements the Logs gRPC service, which streams service logs to clients. */
public final class LogsService extends LogsGrpc.LogsImplBase {
  private final LogBroker broker;
  private final Function<Rejection, Status> statuses;

  public LogsService(LogBroker broker, Function<Rejection, Status> statuses) {
    this.broker = broker;
    this.statuses = statuses;
  }

  @Override
  public void subscribeLogs(
      SubscribeLogsRequest request, StreamObserver<SubscribeLogsMessage> observer) {
    SubscribeCall subscribeCall =
        new SubscribeCall((ServerCallStreamObserver<SubscribeLogsMessage>) observer);
    try {
      subscribeCall.subscription =
          broker.subscribe(request.getSelector(), request.getOptions(), subscribeCall);
    } catch (Rejection.RejectedException e) {
      observer.onError(statuses.apply(e.rejection()).asRuntimeException());
    }
  }

  private static final class SubscribeCall implements ServiceLogReader {
    private final ServerCallStreamObserver<SubscribeLogsMessage> observer;
    private volatile @Nullable LogSubscription subscription;

    SubscribeCall(ServerCallStreamObserver<SubscribeLogsMessage> observer) {
      this.observer = observer;
      // gRPC runs both handlers only after subscribeLogs has returned and set the subscription.
      observer.setOnReadyHandler(() -> {
        if (subscription != null) {
          subscription.resume();
        }
      });
      observer.setOnCancelHandler(() -> {
        if (subscription != null) {
          subscription.cancel();
        }
      });
    }

    @Override
    public boolean ready() {
      return observer.isReady();
    }

    @Override
    public void next(SubscribeLogsMessage message) {
      observer.onNext(message);
    }

    @Override
    public void closed(String cause) {
      if (cause.isEmpty()) {
        observer.onCompleted();
      } else {
        observer.onError(Status.UNKNOWN.withDescription(cause).asRuntimeException());
      }
    }
  }
}
