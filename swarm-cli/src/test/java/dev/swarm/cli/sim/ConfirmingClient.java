package dev.swarm.cli.sim;

import com.google.protobuf.Message;
import dev.swarm.core.report.preview.Confirmation;
import dev.swarm.manager.rpc.api.ConfirmedCalls;
import dev.swarm.v1.ConfirmationReceipt;
import dev.swarm.v1.ConfirmationReference;
import dev.swarm.v1.ConfirmationsGrpc;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewsGrpc;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * Sends the requests of a line with the variable {@code CONFIRM} as the dashboard does: it previews
 * each, and sends it with the confirmation. With {@code CONFIRM=repeat}, a second attempt follows.
 * With {@code CONFIRM=withdraw}, a withdrawal races with the request.
 */
record ConfirmingClient(SimClient client) {
  private static final String VARIABLE = "CONFIRM";

  private static final Pattern CONFIRMABLE =
      Pattern.compile(
          "(swarm (service (update|rm|restart|run|promote|rollback)|node (update|drain)"
              + "|stack (rollback|promote|cancel))|client service start) [^\\n]*");

  /** Has some of the generator's single requests confirmed. */
  static String adapt(Choices choose, String request) {
    if (!choose.has(Feature.PREDICTIONS)
        || !CONFIRMABLE.matcher(request).matches()
        || choose.random().percent(60)) {
      return request;
    }
    return VARIABLE + "=" + choose.of("repeat", "repeat", "withdraw") + " " + request;
  }

  boolean confirms() {
    return client.line().variables().containsKey(VARIABLE);
  }

  <Q extends Message, R> CompletionStage<R> send(MethodDescriptor<Q, R> method, Q request) {
    PreviewRequest previewed = confirms() ? ConfirmedCalls.previewOf(method, request) : null;
    if (previewed == null) {
      return client.send(method, request);
    }
    return client
        .send(PreviewsGrpc.getGetPreviewMethod(), previewed)
        .thenCompose(preview -> {
          // The leader's own ID is random, so the run could not be repeated.
          String id = "confirmed-request-" + client.simulation().ids().next();
          String text = Confirmation.of(id, preview).text();
          return "withdraw".equals(client.line().variables().get(VARIABLE))
              ? sendAndWithdraw(method, request, text)
              : sendAndRepeat(method, request, text);
        });
  }

  private <Q, R> CompletionStage<R> sendAndRepeat(
      MethodDescriptor<Q, R> method, Q request, String confirmation) {
    return attempt(method, request, confirmation)
        .thenCompose(reply ->
            attempt(method, request, confirmation)
                .handle((_, refusal) -> {
                  if (refusal == null) {
                    client.simulation().reportViolation("a confirmed request was applied twice");
                  }
                  return reply;
                }));
  }

  /** The request has a head start of one call, which its check may use up. */
  private <Q, R> CompletionStage<R> sendAndWithdraw(
      MethodDescriptor<Q, R> method, Q request, String confirmation) {
    var reference = ConfirmationReference.newBuilder().setConfirmation(confirmation).build();
    var withdraw = ConfirmationsGrpc.getWithdrawConfirmationMethod();
    CompletionStage<R> sent = attempt(method, request, confirmation);
    CompletionStage<ConfirmationReceipt> withdrawn =
        client
            .send(ConfirmationsGrpc.getGetReceiptMethod(), reference)
            .thenCompose(_ -> client.send(withdraw, reference));
    var _ = withdrawn.thenRun(() -> client.simulation().acknowledged().add(withdraw));
    var _ =
        sent.thenAcceptBoth(
            withdrawn,
            (_, receipt) -> {
              if (!receipt.getApplied()) {
                client.simulation().reportViolation("a withdrawn request was applied");
              }
            });
    return sent;
  }

  private <Q, R> CompletionStage<R> attempt(
      MethodDescriptor<Q, R> method, Q request, String confirmation) {
    return CompletableFuture.completedStage(ConsentBugInjector.alter(client.simulation(), request))
        .thenCompose(
            sent -> client.leader().api().call(method, sent, ConfirmedCalls.headers(confirmation)));
  }
}
