package dev.swarm.cli.json;

import dev.swarm.v1.Effect;
import dev.swarm.v1.NodeLoss;
import dev.swarm.v1.PendingTask;
import dev.swarm.v1.PredictedQuorum;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.RejectedObject;
import dev.swarm.v1.TaskChange;
import dev.swarm.v1.VolumeLeft;
import dev.swarm.v1.WhatIfRequest;

/** JSON mappings for what-if requests and their predictions. */
public final class WhatIfJsonMappings {
  /** The generic map reader would store a null value as an empty string. */
  private static final ProtobufJsonMapping.ReadStep SCALE =
      (in, into) ->
          in.get("Scale")
              .ifPresent(scale ->
                  scale
                      .entries()
                      .forEach((service, replicas) ->
                          ((WhatIfRequest.Builder) into)
                              .putScale(
                                  service, (Long) ScalarJsonConverter.UINT64.read(replicas))));

  public static final ProtobufJsonMapping REQUEST =
      ProtobufJsonMapping.of(WhatIfRequest.getDefaultInstance())
          .field("Lose", "lose")
          .field("LoseAny", "lose_any")
          .field("Drain", "drain")
          .field("DrainOptions", "drain_options", DrainJsonMappings.REQUEST)
          .check(SCALE)
          .field("Networks", "networks", NetworkJsonMappings.CREATE)
          .field("Secrets", "secrets")
          .field("Configs", "configs")
          .field("RemoveServices", "remove_services")
          .field("Services", "services", ServiceJsonMappings.SERVICE_SPEC)
          .build();

  private static final ProtobufJsonMapping ERROR =
      ProtobufJsonMapping.of(RejectedObject.getDefaultInstance())
          .always("Kind", "kind")
          .always("Name", "name")
          .always("Message", "message")
          .build();

  private static final ProtobufJsonMapping CHANGE =
      ProtobufJsonMapping.of(TaskChange.getDefaultInstance())
          .always("Service", "service")
          .always("Task", "task")
          .always("TaskID", "task_id")
          .always("Action", "kind")
          .always("From", "from_node")
          .always("To", "to_node")
          .build();

  private static final ProtobufJsonMapping PENDING =
      ProtobufJsonMapping.of(PendingTask.getDefaultInstance())
          .always("Service", "service")
          .always("Task", "task")
          .always("TaskID", "task_id")
          .always("Node", "node")
          .always("Reason", "reason")
          .always("AlreadyPending", "already_pending")
          .always("Global", "global")
          .build();

  private static final ProtobufJsonMapping VOLUME =
      ProtobufJsonMapping.of(VolumeLeft.getDefaultInstance())
          .always("Service", "service")
          .always("Task", "task")
          .always("Node", "node")
          .always("Volumes", "volumes")
          .always("Lost", "lost")
          .build();

  private static final ProtobufJsonMapping QUORUM =
      ProtobufJsonMapping.of(PredictedQuorum.getDefaultInstance())
          .always("Managers", "managers")
          .always("Reachable", "reachable")
          .always("Needed", "needed")
          .always("Survives", "survives")
          .build();

  public static final ProtobufJsonMapping EFFECT =
      ProtobufJsonMapping.of(Effect.getDefaultInstance())
          .always("Kind", "kind")
          .always("Subject", "subject")
          .always("From", "from_node")
          .always("To", "to_node")
          .always("Text", "text")
          .always("Harmful", "harmful")
          .build();

  private static final ProtobufJsonMapping LOSS =
      ProtobufJsonMapping.of(NodeLoss.getDefaultInstance())
          .always("Node", "node")
          .inline("prediction", outcome().build())
          .build();

  public static final ProtobufJsonMapping PREDICTION =
      outcome()
          .always("Errors", "errors", ERROR)
          .always("Effects", "effects", EFFECT)
          .field("UnlistedEffects", "unlisted_effects")
          .field("Losses", "losses", LOSS)
          .field("Warnings", "warnings")
          .field("UnlistedPendingServices", "unlisted_pending_services")
          .build();

  private WhatIfJsonMappings() {}

  private static ProtobufJsonMapping.Builder outcome() {
    return ProtobufJsonMapping.of(Prediction.getDefaultInstance())
        .always("Fits", "fits")
        .always("Incomplete", "incomplete")
        .field("IncompleteReason", "incomplete_reason")
        .field("Quorum", "quorum", QUORUM)
        .always("Changes", "changes", CHANGE)
        .always("Pending", "pending", PENDING)
        .always("VolumesLeft", "volumes_left", VOLUME);
  }
}
