package dev.swarm.cli.json;

import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.DrainStatus;
import dev.swarm.v1.DrainedTask;

/** JSON mappings for drain requests and their progress. */
public final class DrainJsonMappings {
  public static final ProtobufJsonMapping REQUEST =
      ProtobufJsonMapping.of(DrainNodeRequest.getDefaultInstance())
          .field("Deadline", "deadline", ScalarJsonConverter.DURATION_OR_ABSENT)
          .field("AllowPending", "allow_pending")
          .field("LeaveVolumes", "leave_volumes")
          .field("MoveVolumes", "move_volumes")
          .field("StopPinned", "stop_pinned")
          .build();

  private static final ProtobufJsonMapping TASK =
      ProtobufJsonMapping.of(DrainedTask.getDefaultInstance())
          .always("TaskID", "task_id")
          .always("ServiceID", "service_id")
          .always("Name", "name")
          .always("State", "state")
          .always("Done", "done")
          .always("Forced", "forced")
          .always("Destination", "destination")
          .always("Message", "message")
          .build();

  public static final ProtobufJsonMapping STATUS =
      ProtobufJsonMapping.of(DrainStatus.getDefaultInstance())
          .always("NodeID", "node_id")
          .always("Hostname", "hostname")
          .always("Draining", "draining")
          .always("Complete", "complete")
          .field("StartedAt", "started_at")
          .field("Deadline", "deadline")
          .always("Tasks", "tasks", TASK)
          .field("VolumeMoves", "volume_moves", VolumeJsonMappings.MOVE)
          .field("VolumeErrors", "volume_errors")
          .field("Warnings", "warnings")
          .build();

  private DrainJsonMappings() {}
}
