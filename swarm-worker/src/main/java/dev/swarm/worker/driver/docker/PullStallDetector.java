package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Decides from an image pull's progress messages when the pull has stalled. Thread-safe. */
final class PullStallDetector {
  /**
   * The wait for a pull's first message. Longer than the engine's timeouts, whose errors are more
   * precise.
   */
  static final Duration FIRST_MESSAGE_TIMEOUT = Duration.ofSeconds(60);

  /** How long a pull may show no progress, as happens while a large layer is unpacked. */
  static final Duration STALL_TIMEOUT = Duration.ofMinutes(5);

  private static final int LAYERS_MAX = 1000;
  private static final State QUEUED = new State("Waiting", 0);

  private record State(String status, long bytes) {}

  private final Map<String, State> layers = new HashMap<>();
  private long advancedNanos;

  PullStallDetector(long startNanos) {
    this.advancedNanos = startNanos;
  }

  /**
   * Records a pull's progress message. Only a changed message counts, because the containerd image
   * store repeats messages while no data arrives.
   *
   * @return whether the pull advanced
   */
  synchronized boolean record(JsonNode message, long nowNanos) {
    if (layers.size() >= LAYERS_MAX) {
      layers.clear();
    }
    State state =
        new State(
            message.path("status").asText(),
            message.path("progressDetail").path("current").asLong());
    if (state.equals(layers.put(message.path("id").asText(), state))) {
      return false;
    }
    advancedNanos = nowNanos;
    return true;
  }

  /**
   * Returns the reason to abandon the pull, if there is one.
   *
   * @param anyAdvancedNanos when any pull on this engine last advanced. The engine limits
   *     concurrent downloads, so a queued layer may be waiting for another image.
   */
  synchronized Optional<String> stall(long nowNanos, long anyAdvancedNanos) {
    long idle = nowNanos - advancedNanos;
    if (layers.isEmpty()) {
      return exceeds(idle, FIRST_MESSAGE_TIMEOUT, "the registry did not answer within");
    }
    if (layers.containsValue(QUEUED)) {
      idle = Math.min(idle, nowNanos - anyAdvancedNanos);
    }
    return exceeds(idle, STALL_TIMEOUT, "the image download made no progress for");
  }

  private static Optional<String> exceeds(long idleNanos, Duration limit, String reason) {
    return idleNanos < limit.toNanos()
        ? Optional.empty()
        : Optional.of(reason + " " + limit.toSeconds() + " s");
  }
}
