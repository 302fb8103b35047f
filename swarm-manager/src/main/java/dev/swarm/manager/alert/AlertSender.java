package dev.swarm.manager.alert;

import dev.swarm.v1.Alert;
import dev.swarm.v1.ReceiverSpec;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Sends requests to alert receivers. */
@FunctionalInterface
public interface AlertSender {
  /**
   * Sends one message, or a heartbeat, without blocking. Completes with the reason for a failure,
   * which never quotes the URL, or with an empty string.
   */
  CompletionStage<String> send(ReceiverSpec receiver, List<Alert> alerts);
}
