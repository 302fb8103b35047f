package dev.swarm.cli.json;

import dev.swarm.v1.RebalanceRequest;

/** The JSON mapping for a rebalance request. */
public final class TaskMoveJsonMappings {
  public static final ProtobufJsonMapping REBALANCE =
      ProtobufJsonMapping.of(RebalanceRequest.getDefaultInstance())
          .field("Services", "service_ids")
          .field("DryRun", "dry_run")
          .build();

  private TaskMoveJsonMappings() {}
}
