package dev.swarm.cli.client.model;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The progress of a volume's move to another node.
 *
 * @param source the source node's name
 * @param destination the destination node's name
 * @param message what the move does or waits for, or why it failed
 * @param totalBytes 0 if unknown
 */
public record VolumeMove(
    String id,
    String volume,
    String sourceId,
    String source,
    String destination,
    Outcome outcome,
    String message,
    long sentBytes,
    long totalBytes) {

  /** Whether the move has ended, and how. */
  public enum Outcome {
    RUNNING,
    DONE,
    CANCELLED,
    FAILED
  }

  public static VolumeMove parse(JsonNode json) {
    Outcome outcome =
        switch (json.path("State").asText()) {
          case "done" -> Outcome.DONE;
          case "cancelled" -> Outcome.CANCELLED;
          default -> json.path("Ended").asBoolean() ? Outcome.FAILED : Outcome.RUNNING;
        };
    return new VolumeMove(
        json.path("ID").asText(),
        json.path("Name").asText(),
        json.path("SourceNodeID").asText(),
        json.path("SourceNodeName").asText(),
        json.path("DestinationNodeName").asText(),
        outcome,
        json.path("Message").asText(),
        json.path("SentBytes").asLong(),
        json.path("TotalBytes").asLong());
  }

  public boolean isRunning() {
    return outcome == Outcome.RUNNING;
  }

  /** Returns at most 100, although a volume that changes during the copy sends more than once. */
  public int percentSent() {
    return totalBytes == 0 ? 0 : (int) Math.min(100, 100.0 * sentBytes / totalBytes);
  }
}
