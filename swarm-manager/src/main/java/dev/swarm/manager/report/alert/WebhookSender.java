package dev.swarm.manager.report.alert;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.alert.AlertDelivery;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.Alert;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.ReceiverSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Sends each request on its own thread, so that a slow receiver delays nothing else. */
public record WebhookSender(Supplier<Snapshot> state, NodeId self, Executor blocking, Clock clock)
    implements AlertSender {
  @Override
  public CompletionStage<AlertDelivery.Response> send(
      ReceiverSpec receiver, List<Alert> changedAlerts, AlertOutbox outbox) {
    Snapshot now = state.get();
    var message =
        new AlertMessage(
            receiver,
            changedAlerts,
            outbox,
            now.cluster().map(Cluster::id).orElse(""),
            now.nodeName(self));
    return CompletableFuture.supplyAsync(
        () -> new WebhookClient(System.getenv(), Duration.ofSeconds(10), clock).send(message),
        blocking);
  }
}
