package dev.swarm.cli.json;

import dev.swarm.v1.ListMovesResponse;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.RebalanceRequest;
import dev.swarm.v1.SkippedService;
import dev.swarm.v1.TaskMove;

/** JSON mappings for rebalances, restarts and their progress. */
public final class TaskMoveJsonMappings {
  public static final ProtobufJsonMapping REBALANCE =
      ProtobufJsonMapping.of(RebalanceRequest.getDefaultInstance())
          .field("Services", "service_ids")
          .field("DryRun", "dry_run")
          .build();

  private static final ProtobufJsonMapping MOVE =
      ProtobufJsonMapping.of(TaskMove.getDefaultInstance())
          .always("ServiceID", "service_id")
          .always("TaskID", "task_id")
          .always("Name", "name")
          .always("From", "from_node")
          .always("To", "to_node")
          .field("Status", "status")
          .build();

  public static final ProtobufJsonMapping PLAN =
      ProtobufJsonMapping.of(MovePlan.getDefaultInstance())
          .always("Moves", "moves", MOVE)
          .always(
              "Skipped",
              "skipped",
              ProtobufJsonMapping.conventional(SkippedService.getDefaultInstance()))
          .always("StartedAtMillis", "started_at_millis")
          .build();

  public static final ProtobufJsonMapping PROGRESS =
      ProtobufJsonMapping.of(ListMovesResponse.getDefaultInstance())
          .always("Remaining", "remaining")
          .always("Active", "active", MOVE)
          .always("Failures", "failures")
          .build();

  private TaskMoveJsonMappings() {}
}
