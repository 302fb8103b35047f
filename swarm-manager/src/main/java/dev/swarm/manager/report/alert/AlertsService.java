package dev.swarm.manager.report.alert;

import dev.swarm.core.api.Clock;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.model.AlertReceiver;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.report.alert.AlertControl;
import dev.swarm.core.report.health.Advice;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.v1.Alert;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.AlertsGrpc;
import dev.swarm.v1.ListProblemsRequest;
import dev.swarm.v1.ListProblemsResponse;
import dev.swarm.v1.ListReceiversRequest;
import dev.swarm.v1.ReceiverInfo;
import dev.swarm.v1.ReceiverList;
import dev.swarm.v1.ReceiverName;
import dev.swarm.v1.ReceiverSpec;
import dev.swarm.v1.SilenceRequest;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The leader's gRPC service for problems and alert receivers. */
public final class AlertsService extends AlertsGrpc.AlertsImplBase {
  private final Requests requests;
  private final Supplier<CompletionStage<Diagnosis>> checkup;
  private final AlertSender sender;
  private final Clock clock;

  public AlertsService(
      Requests requests,
      Supplier<CompletionStage<Diagnosis>> checkup,
      AlertSender sender,
      Clock clock) {
    this.requests = requests;
    this.checkup = checkup;
    this.sender = sender;
    this.clock = clock;
  }

  @Override
  public void listProblems(
      ListProblemsRequest request, StreamObserver<ListProblemsResponse> observer) {
    Replies.answer(
        checkup
            .get()
            .thenApply(found ->
                ListProblemsResponse.newBuilder()
                    .addAllProblems(found.problems())
                    .addAllAdvice(Advice.of(requests.snapshot()))
                    .build()),
        observer);
  }

  @Override
  public void addReceiver(ReceiverSpec request, StreamObserver<ReceiverInfo> observer) {
    Replies.submit(requests, AlertControl.add(request), observer);
  }

  @Override
  public void listReceivers(ListReceiversRequest request, StreamObserver<ReceiverList> observer) {
    Replies.answer(
        requests.read().thenApply(state -> AlertControl.list(state, clock.now())), observer);
  }

  @Override
  public void removeReceiver(ReceiverName request, StreamObserver<ReceiverInfo> observer) {
    Replies.submit(requests, AlertControl.remove(request.getName()), observer);
  }

  @Override
  public void silenceReceivers(SilenceRequest request, StreamObserver<ReceiverList> observer) {
    Replies.submit(requests, AlertControl.silence(request), observer);
  }

  @Override
  public void testReceiver(ReceiverName request, StreamObserver<ReceiverInfo> observer) {
    AlertReceiver receiver =
        requests.snapshot().table(StoredKinds.ALERT_RECEIVERS).get(request.getName());
    Replies.answer(
        receiver == null ? rejected(AlertControl.notFound(request.getName())) : test(receiver),
        observer);
  }

  private CompletionStage<ReceiverInfo> test(AlertReceiver receiver) {
    Alert.Builder alert = Alert.newBuilder();
    alert
        .getProblemBuilder()
        .setKind(AlertMessage.TEST)
        .setObject("swarm")
        .setSince(Durations.toWire(clock.now()))
        .setSummary("this is a test of " + receiver)
        .setRemedy("no action is needed");
    return sender
        .send(receiver.info().getSpec(), List.of(alert.build()), AlertOutbox.getDefaultInstance())
        .thenCompose(response ->
            response.failure().isEmpty()
                ? CompletableFuture.completedStage(AlertControl.shown(receiver, clock.now()))
                : rejected(
                    Refuse.precondition(
                        "the test of %s failed (%s): check its URL and format, and that the leader can reach it"
                            .formatted(receiver, response.failure()))));
  }

  private static CompletionStage<ReceiverInfo> rejected(Rejection why) {
    return CompletableFuture.failedStage(new Rejection.RejectedException(why));
  }
}
