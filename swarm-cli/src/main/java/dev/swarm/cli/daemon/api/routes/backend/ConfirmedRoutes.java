package dev.swarm.cli.daemon.api.routes.backend;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.Route;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.core.report.preview.Confirmation;
import dev.swarm.v1.ConfirmationReference;
import dev.swarm.v1.ConfirmationsGrpc;
import io.grpc.Context;
import io.grpc.Status;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Lets each route that has a preview take that preview's confirmation. */
public record ConfirmedRoutes(LeaderGrpcClient swarm) {
  public static final String HEADER = "Swarm-Confirmation";

  private static final Context.Key<String> KEY = Context.key("swarm-confirmation");

  public record Withdrawal(String confirmation) {}

  /** Returns the confirmation of the request that this thread serves. */
  public static Optional<String> current() {
    return Optional.ofNullable(KEY.get());
  }

  public List<Route> of(List<Route> routes) {
    Set<String> all =
        routes.stream().map(route -> route.method() + route.path()).collect(Collectors.toSet());
    return routes.stream()
        .map(route -> confirmable(route, all.contains(route.method() + "/preview" + route.path())))
        .toList();
  }

  /** Serves the route with which a client cancels a confirmed request that it has sent. */
  public void withdraw(ApiExchange exchange) throws IOException {
    Withdrawal withdrawal = RecordJson.read(Withdrawal.class, exchange.body());
    boolean applied =
        swarm
            .stub(ConfirmationsGrpc::newBlockingStub)
            .withdrawConfirmation(reference(withdrawal.confirmation()))
            .getApplied();
    exchange.reply(200, Json.object().put("AlreadyApplied", applied));
  }

  private static ConfirmationReference reference(String confirmation) {
    return ConfirmationReference.newBuilder().setConfirmation(confirmation).build();
  }

  private Route confirmable(Route route, boolean hasPreview) {
    return route.withAction(exchange -> {
      Optional<String> confirmation = exchange.header(HEADER);
      if (confirmation.isEmpty()) {
        route.action().run(exchange);
      } else if (hasPreview) {
        runConfirmed(route.action(), exchange, confirmation.get());
      } else {
        throw ApiErrorException.badRequest(
            "%s %s has no preview, so it takes no %s header"
                .formatted(route.method(), route.path(), HEADER));
      }
    });
  }

  private void runConfirmed(Route.Action action, ApiExchange exchange, String confirmation)
      throws IOException {
    // This call also fails if the leader is of an older version, which would skip the check.
    if (wasApplied(confirmation)) {
      exchange.reply(200, applied());
      return;
    }
    try {
      runWith(confirmation, action, exchange);
    } catch (RuntimeException failure) {
      String refusal = String.valueOf(Status.fromThrowable(failure).getDescription());
      if (wasApplied(confirmation)) {
        // An earlier attempt was still in progress, or the failure came after the commit.
        exchange.reply(200, appliedDespite(failure));
      } else if (refusal.startsWith(Confirmation.OUTDATED)) {
        throw new ApiErrorException(412, refusal);
      } else {
        throw failure;
      }
    }
  }

  private static void runWith(String confirmation, Route.Action action, ApiExchange exchange)
      throws IOException {
    Context confirmed = Context.current().withValue(KEY, confirmation);
    Context previous = confirmed.attach();
    try {
      action.run(exchange);
    } finally {
      confirmed.detach(previous);
    }
  }

  private boolean wasApplied(String confirmation) {
    return swarm
        .stub(ConfirmationsGrpc::newBlockingStub)
        .getReceipt(reference(confirmation))
        .getApplied();
  }

  private static ObjectNode applied() {
    return Json.object().put("AlreadyApplied", true);
  }

  /** A route answers 503 if it has waited in vain for the change to take effect. */
  private static ObjectNode appliedDespite(RuntimeException failure) {
    return failure instanceof ApiErrorException error && error.status() == 503
        ? applied().set("Warnings", Json.strings(List.of(error.message())))
        : applied();
  }
}
