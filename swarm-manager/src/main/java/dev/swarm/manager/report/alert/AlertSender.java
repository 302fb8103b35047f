package dev.swarm.manager.report.alert;

import dev.swarm.core.report.alert.AlertDelivery;
import dev.swarm.v1.Alert;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.ReceiverSpec;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Sends requests to alert receivers. */
@FunctionalInterface
public interface AlertSender {
  /**
   * Sends a heartbeat, or a message about the {@code changedAlerts} in an outbox, without blocking.
   */
  CompletionStage<AlertDelivery.Response> send(
      ReceiverSpec receiver, List<Alert> changedAlerts, AlertOutbox outbox);
}
