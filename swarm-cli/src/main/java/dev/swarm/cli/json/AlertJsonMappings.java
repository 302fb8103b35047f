package dev.swarm.cli.json;

import dev.swarm.v1.Alert;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.Problem;
import dev.swarm.v1.ReceiverInfo;
import dev.swarm.v1.ReceiverSpec;
import dev.swarm.v1.SilenceRequest;

/** JSON mappings for problems and alert receivers. */
public final class AlertJsonMappings {
  public static final ProtobufJsonMapping PROBLEM =
      ProtobufJsonMapping.of(Problem.getDefaultInstance())
          .always("Kind", "kind")
          .always("Object", "object")
          .always("Severity", "severity")
          .always("Since", "since")
          .always("Summary", "summary")
          .always("Remedy", "remedy")
          .field("CausedBy", "caused_by")
          .field("StartUnknown", "start_unknown")
          .build();

  public static final ProtobufJsonMapping SPEC =
      ProtobufJsonMapping.of(ReceiverSpec.getDefaultInstance())
          .always("Name", "name")
          .always("URL", "url")
          .always("Format", "format")
          .field("After", "after")
          .build();

  private static final ProtobufJsonMapping ALERT =
      ProtobufJsonMapping.of(Alert.getDefaultInstance())
          .inline("problem", PROBLEM)
          .field("EndedAt", "ended_at")
          .always("Delivered", "delivered")
          .build();

  private static final ProtobufJsonMapping OUTBOX =
      ProtobufJsonMapping.of(AlertOutbox.getDefaultInstance())
          .field("Alerts", "alerts", ALERT)
          .field("Error", "failure")
          .build();

  public static final ProtobufJsonMapping RECEIVER =
      ProtobufJsonMapping.of(ReceiverInfo.getDefaultInstance())
          .inline("spec", SPEC)
          .field("SilencedUntil", "silenced_until")
          .inline("outbox", OUTBOX)
          .build();

  public static final ProtobufJsonMapping SILENCE =
      ProtobufJsonMapping.of(SilenceRequest.getDefaultInstance())
          .field("Name", "name")
          .field("For", "length")
          .build();

  private AlertJsonMappings() {}
}
