package dev.swarm.manager.operation.logs;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.ListenSubscriptionsRequest;
import docker.swarmkit.v1.LogBrokerGrpc;
import docker.swarmkit.v1.PublishLogsMessage;
import docker.swarmkit.v1.PublishLogsResponse;
import docker.swarmkit.v1.SubscriptionMessage;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Implements the LogBroker gRPC service, through which agents receive log subscriptions and publish
 * logs.
 */
public final class LogBrokerService extends LogBrokerGrpc.LogBrokerImplBase {
  private final LogBroker broker;
  private final Supplier<NodeId> callerNodeId;
  private final Function<Rejection, Status> statuses;

  /**
   * Creates the service. At the start of a call, {@code callerNodeId} returns the calling node or
   * {@link NodeId#NONE}.
   */
  public LogBrokerService(
      LogBroker broker, Supplier<NodeId> callerNodeId, Function<Rejection, Status> statuses) {
    this.broker = broker;
    this.callerNodeId = callerNodeId;
    this.statuses = statuses;
  }

  @Override
  public void listenSubscriptions(
      ListenSubscriptionsRequest request, StreamObserver<SubscriptionMessage> observer) {
    NodeId node = callerNodeId.get();
    if (node.isNone()) {
      observer.onError(anonymous());
      return;
    }
    Cancellable listening = broker.listen(node, new Listener(observer));
    ((ServerCallStreamObserver<SubscriptionMessage>) observer)
        .setOnCancelHandler(listening::cancel);
  }

  @Override
  public StreamObserver<PublishLogsMessage> publishLogs(
      StreamObserver<PublishLogsResponse> observer) {
    NodeId node = callerNodeId.get();
    if (node.isNone()) {
      observer.onError(anonymous());
      return new DiscardingObserver();
    }
    return new PublishCall(node, (ServerCallStreamObserver<PublishLogsResponse>) observer);
  }

  private static RuntimeException anonymous() {
    return Status.UNAUTHENTICATED
        .withDescription("this service log request requires a swarm node's TLS certificate")
        .asRuntimeException();
  }

  private record Listener(StreamObserver<SubscriptionMessage> observer)
      implements StreamReceiver<SubscriptionMessage> {
    @Override
    public void next(SubscriptionMessage message) {
      observer.onNext(message);
    }

    @Override
    public void closed(String cause) {
      observer.onError(Status.ABORTED.withDescription(cause).asRuntimeException());
    }
  }

  /**
   * A PublishLogs call that requests one message at a time, so that a slow client slows down the
   * agent.
   */
  private final class PublishCall implements StreamObserver<PublishLogsMessage> {
    private final ServerCallStreamObserver<PublishLogsResponse> observer;
    private final Publication publication;

    PublishCall(NodeId node, ServerCallStreamObserver<PublishLogsResponse> observer) {
      this.observer = observer;
      observer.disableAutoRequest();
      observer.setOnCancelHandler(() -> {}); // otherwise responding to a cancelled call throws
      publication = broker.publish(node, this::changed);
      observer.request(1);
    }

    private void changed() {
      if (!publication.ended()) {
        observer.request(1);
        return;
      }
      publication
          .refusal()
          .ifPresentOrElse(
              why -> observer.onError(statuses.apply(why).asRuntimeException()),
              () -> {
                observer.onNext(PublishLogsResponse.getDefaultInstance());
                observer.onCompleted();
              });
    }

    @Override
    public void onNext(PublishLogsMessage message) {
      publication.send(message);
    }

    @Override
    public void onError(Throwable lost) {
      publication.abort();
    }

    @Override
    public void onCompleted() {
      publication.complete();
    }
  }

  private static final class DiscardingObserver implements StreamObserver<PublishLogsMessage> {
    @Override
    public void onNext(PublishLogsMessage message) {}

    @Override
    public void onError(Throwable lost) {}

    @Override
    public void onCompleted() {}
  }
}
