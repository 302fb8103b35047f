package dev.swarm.cli.daemon.api.routes.task;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.json.ApiTimeFormatter;
import dev.swarm.core.model.wire.LogCursor;
import dev.swarm.core.report.log.LogView;
import dev.swarm.core.report.log.MissingLines;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Encodes each batch of a followed log as one line of JSON. */
record JsonLogEncoder(LogView view) implements LogEncoder {
  static ObjectNode json(List<LogMessage> lines, List<MissingLines> missing) {
    ObjectNode batch = Json.object();
    ArrayNode allLines = batch.putArray("Lines");
    for (LogMessage line : lines) {
      allLines
          .addObject()
          .put("Time", ApiTimeFormatter.rfc3339Padded(line.getTimestamp()))
          .put("ServiceID", line.getContext().getServiceId())
          .put("TaskID", line.getContext().getTaskId())
          .put("Slot", line.getContext().getSlot())
          .put("Stderr", line.getStream() == LogStream.LOG_STREAM_STDERR)
          .put("Text", line.getData().toStringUtf8());
    }
    ArrayNode allMissing = batch.putArray("Missing");
    for (MissingLines each : missing) {
      allMissing.addObject().put("NodeID", each.nodeId()).put("Reason", each.reason());
    }
    return batch;
  }

  @Override
  public byte[] frames(List<LogMessage> messages) {
    List<LogMessage> lines = new ArrayList<>();
    List<MissingLines> missing = new ArrayList<>();
    for (LogMessage message : messages) {
      if (LogCursor.isGap(message)) {
        missing.add(MissingLines.of(message));
      } else {
        view.show(message).ifPresent(lines::add);
      }
    }
    return lines.isEmpty() && missing.isEmpty() ? new byte[0] : encoded(json(lines, missing));
  }

  @Override
  public byte[] error(String message) {
    return encoded(json(List.of(), List.of()).put("Error", message));
  }

  @Override
  public boolean marksErrors() {
    return true;
  }

  private static byte[] encoded(ObjectNode batch) {
    return (Json.text(batch) + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
